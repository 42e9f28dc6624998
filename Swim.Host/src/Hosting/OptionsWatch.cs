using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Swim.Host;

/// <summary>
/// Detects that an application's wrapper hides one of Microsoft's classes, by watching whether the options of that class were read. The class reads its
/// options when it is created. For example, a container whose <c>IDistributedCache</c> is a shared store has no reason to create the in-memory cache.
/// </summary>
/// <typeparam name="TOptions">The options that only this class reads.</typeparam>
internal sealed class OptionsWatch<TOptions>
    where TOptions : class
{
    private volatile bool _wereRead;

    public static void AddTo(IServiceCollection services)
    {
        services.TryAddSingleton(_ => new OptionsWatch<TOptions>());
        services
            .AddOptions<TOptions>()
            .PostConfigure<OptionsWatch<TOptions>>((_, watch) => watch._wereRead = true);
    }

    /// <summary>
    /// Whether a service seems to wrap the watched class. Microsoft's other classes never do, even if the watched class was created for another purpose.
    /// </summary>
    public static bool SeemsWrappedBy(object service, IServiceProvider services) =>
        services.GetService<OptionsWatch<TOptions>>()?._wereRead == true
        && service.GetType().Namespace?.StartsWith("Microsoft.", StringComparison.Ordinal) != true;
}
