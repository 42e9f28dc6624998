using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Swim.Host;

/// <content>The context of the member, and the ends of a host that do not pass through its stop.</content>
internal sealed partial class SwimService
{
    private readonly Lock _creation = new();
    private volatile MemberContext? _context;

    /// <summary>It exists before the member, so that services can subscribe and send while they start.</summary>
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
            IsDevelopment =
                Isolation is not null || services.GetService<IHostEnvironment>()?.IsDevelopment() != false,
        };

        lock (_creation)
        {
            return _context ??= new MemberContext(setup, HostStart)
            {
                TestHost = Isolation?.MemberOf(name, setup.Clock, CrashAsync),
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

        AttachWebChecks();
        _ = services.GetKeyedService<EarlyDisposal>(name);
        AppDomain.CurrentDomain.ProcessExit += FinishAtExit;
    }

    /// <summary>
    /// The class is found by its name, because the application may have the package Swim.Web and call nothing of it. The findings are about
    /// the whole application, so a named member leaves them to the default one.
    /// </summary>
    private void AttachWebChecks()
    {
        if (
            (name.Length == 0 || services.GetKeyedService<SwimService>(Options.DefaultName) is null)
            && Type.GetType("Swim.Web.Checks.WebChecks, Swim.Web") is { } type
            && Activator.CreateInstance(type) is IApplicationChecks checks
        )
        {
            checks.Attach(services, registrations, Context);
        }
    }

    /// <summary>A tool may return from its main method without stopping its host, and what it has sent must still arrive.</summary>
    public void FinishAtExit(object? sender, EventArgs arguments)
    {
        using var limit = new CancellationTokenSource(StopTimes.Exit);
        _context?.FinishAsync(Ending.Exit, limit.Token).Wait(StopTimes.StarvedExit);
        _context?.FlushLogAsync().Wait(StopTimes.Log);
    }

    /// <summary>
    /// A container disposes its services in the reverse order of their creation. This one is created after the extensions, so a host that is
    /// disposed without a stop ends them while their caches and the services of their jobs still work.
    /// </summary>
    public sealed class EarlyDisposal(SwimService service) : IAsyncDisposable, IDisposable
    {
        public void Dispose() => service.Dispose();

        public ValueTask DisposeAsync() => service.DisposeAsync();
    }
}
