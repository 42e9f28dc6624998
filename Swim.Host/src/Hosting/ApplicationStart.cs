using Microsoft.Extensions.Hosting;

namespace Swim.Host;

internal static class ApplicationStart
{
    /// <summary>Runs work that needs the member, once the application has started. A host that was stopped during its start may have no member.</summary>
    public static void WhenServing(this IHostApplicationLifetime lifetime, Action work) =>
        lifetime.ApplicationStarted.Register(() =>
        {
            if (!lifetime.ApplicationStopping.IsCancellationRequested)
            {
                work();
            }
        });
}
