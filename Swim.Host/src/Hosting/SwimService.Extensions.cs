using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Swim.Host;

/// <content>Creates the member's context, attaches its extensions, and finishes them if the host ends without being stopped.</content>
internal sealed partial class SwimService
{
    private readonly Lock _creation = new();
    private volatile MemberContext? _context;

    /// <summary>The member's context. It exists before the member, so that services can subscribe and send while they start.</summary>
    public MemberContext Context => _context ?? CreateContext();

    private MemberContext CreateContext()
    {
        // The services are resolved outside of the lock, because the container has locks of its own.
        var setup = new MemberSetup(
            services.GetRequiredService<IOptionsMonitor<MessagingOptions>>().Get(name),
            services.GetService<TimeProvider>() ?? TimeProvider.System,
            services.GetService<IMeterFactory>(),
            name.Length == 0 ? null : name,
            MemberLogs.LoggerOf(services),
            new ThreadScheduler(Isolation?.Cluster.Time?.Pending)
        )
        {
            IsDevelopment = services.IsDevelopment(),
        };

        lock (_creation)
        {
            return _context ??= new MemberContext(setup, HostStart)
            {
                TestHost = Isolation?.MemberOf(name, setup.Clock, CrashAsync),
                Owing = Owe,
                TagEditing = editor => EditTagsAsync(editor, CancellationToken.None),
            };
        }
    }

    private void AttachExtensions()
    {
        foreach (var attach in services.GetKeyedServices<ExtensionStarter>(name))
        {
            attach(services, Context);
        }

        _ = services.GetKeyedService<EarlyDisposal>(name);
        AppDomain.CurrentDomain.ProcessExit += FinishAtExit;
    }

    /// <summary>
    /// Creates the production checks of Swim.Web. Their class is found by name, because the application may reference that package and call nothing in it.
    /// The findings are about the whole application, so a named member leaves the checks to the default member, if there is one.
    /// </summary>
    private IApplicationChecks? CreateWebChecks() =>
        (name.Length == 0 || services.GetKeyedService<SwimService>(Options.DefaultName) is null)
        && Type.GetType("Swim.Web.Checks.WebChecks, Swim.Web") is { } type
            ? Activator.CreateInstance(type) as IApplicationChecks
            : null;

    /// <summary>
    /// Finishes the extensions when the process exits. A tool may return from its main method without stopping its host, and its messages must still arrive.
    /// </summary>
    public void FinishAtExit(object? sender, EventArgs arguments)
    {
        using var limit = new CancellationTokenSource(StopTimes.Exit);
        _context?.FinishAsync(Ending.Exit, limit.Token).Wait(StopTimes.StarvedExit);
        _context?.FlushLogAsync().Wait(StopTimes.Log);
        FailProcessIfLost();
    }

    /// <summary>
    /// Disposes the member before the services that its extensions use. A container disposes its services in the reverse order of their creation, and this
    /// object is created after the extensions. So a host that is disposed without a stop ends the extensions while their caches and the services of their
    /// jobs still work.
    /// </summary>
    public sealed class EarlyDisposal(SwimService service) : IAsyncDisposable, IDisposable
    {
        public void Dispose() => service.Dispose();

        public ValueTask DisposeAsync() => service.DisposeAsync();
    }
}
