using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>Starts a node with the given options.</summary>
internal delegate SwimNode NodeStarter(SwimNodeOptions options);

/// <summary>
/// The member of a cluster that a host runs. It joins after all other hosted services have started, as other members
/// send it work from then on. Before any of them stops it drains and leaves.
/// </summary>
internal sealed partial class SwimService(
    IServiceProvider services,
    IEnumerable<ServiceDescriptor> registrations,
    string name
) : ISwimCluster, IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    private readonly TaskCompletionSource<SwimNode> _started = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    // They remove their rows while the member still runs. A host that was not stopped disposes its services in any order.
    private readonly ConcurrentBag<DatabaseSeedProvider> _databases = [];

    private readonly SemaphoreSlim _disposal = new(1);
    private HostStart? _hostStart;
    private FileSeedProvider? _seedsFile;
    private LastingTags _tags = new([]);

    /// <summary>The node, from its start to its end; null before and after.</summary>
    public SwimNode? Running { get; private set; }

    /// <summary>The settings of the start. Those of a file that was edited since may be wrong.</summary>
    public SwimOptions Settings { get; private set; } = new();

    public HostStart HostStart => LazyInitializer.EnsureInitialized(ref _hostStart, () => new(() => Logger));

    /// <summary>Set in a test host, which must use no provider and no file of production.</summary>
    public TestIsolation? Isolation { get; } = services.GetService<TestIsolation>();

    public bool IsJoining => !_started.Task.IsCompletedSuccessfully || Node.IsJoining;

    public NodeIdentity Identity => Node.Identity;

    public IPEndPoint LocalEndPoint => Node.LocalEndPoint;

    public ConnectionState ConnectionState => Node.ConnectionState;

    public IReadOnlyList<MemberRecord<NodeIdentity>> Members => Node.Members;

    public SwimSnapshot<NodeIdentity> Snapshot => Node.Snapshot;

    public SwimNodeStatistics Statistics => Node.Statistics;

    public IReadOnlyList<SwimProbe> RecentProbes => Node.RecentProbes;

    public IReadOnlyList<SwimEvidence> Evidence => Node.Evidence;

    public IReadOnlyList<SwimHint> Hints => Node.Hints;

    public SwimNodeOptions NodeOptions => Node.Options;

    private ILogger Logger => field ??= new QueuedLog(MemberLogs.LoggerOf(services));

    // A caller that has seen the node running must be able to read it, although the start has not completed yet.
    private SwimNode Node => Running ?? StartedNode;

    // Its properties stay readable after the end.
    private SwimNode StartedNode =>
        HostStart.WaitFor(_started.Task)
            ? _started.Task.Result
            : throw new InvalidOperationException(
                "The member starts after all other services of the host. Wait for it with WaitUntilActiveAsync or WatchAsync."
            );

    public void SetHint(SwimHintKind kind, string subject, string? text) =>
        Running?.SetHint(kind, subject, text);

    public Task WaitUntilActiveAsync(CancellationToken cancellationToken = default) =>
        WhenStartedAsync(node => node.WaitUntilActiveAsync(cancellationToken), cancellationToken);

    /// <inheritdoc cref="SwimNode.WaitForTagsAsync"/>
    public Task WaitForTagsAsync(CancellationToken cancellationToken) =>
        WhenStartedAsync(node => node.WaitForTagsAsync().WaitAsync(cancellationToken), cancellationToken);

    public Task WaitWhileJoiningAsync(CancellationToken cancellationToken = default) =>
        WhenStartedAsync(node => node.WaitWhileJoiningAsync(cancellationToken), cancellationToken);

    public async IAsyncEnumerable<WatchedEvent> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var node = await NodeAsync(cancellationToken).ConfigureAwait(false);

        await foreach (var watched in node.WatchAsync(cancellationToken).ConfigureAwait(false))
        {
            yield return watched;
        }
    }

    public async Task<bool> BroadcastAsync(
        ReadOnlyMemory<byte> data,
        CancellationToken cancellationToken = default
    )
    {
        var node = await NodeAsync(cancellationToken).ConfigureAwait(false);
        return await node.BroadcastAsync(data, cancellationToken).ConfigureAwait(false);
    }

    public Task LeaveAsync(CancellationToken cancellationToken = default) =>
        Node.LeaveAsync(cancellationToken);

    public Task RejoinAsync(CancellationToken cancellationToken = default) =>
        Node.RejoinAsync(cancellationToken);

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _isStartUnfinished = true;
        Isolation?.ThrowIfCrashed();
        var settings = services.GetMemberSettings(name);
        var webChecks = CreateWebChecks();

        foreach (var problem in webChecks?.FindProblems(services, registrations, settings.Node) ?? [])
        {
            settings.Problems.Add(problem);
        }

        StartupChecks.Run(services, name, settings, Context.Checks);
        Settings = settings.Options;
        Context.IsInsider = Settings.PrivatePages ? Settings.IsInstance : null;
        HostStart.Begin();
        AttachExtensions();
        webChecks?.Attach(services, registrations, Context);
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>A host can be stopped while it starts. Its member then either starts before the disposal, which makes it leave, or never.</summary>
    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        await _disposal.WaitAsync(CancellationToken.None).ConfigureAwait(false);

        try
        {
            if (_started.Task.IsFaulted)
            {
                return;
            }

            await StartMemberAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _disposal.Release();
        }

        await AwaitJoinAsync(cancellationToken).ConfigureAwait(false);
        _isStartUnfinished = false;
    }

    private async Task StartMemberAsync(CancellationToken cancellationToken)
    {
        var starter = services.GetKeyedService<NodeStarter>(name)
            ?? (options => SwimNode.StartIn(Context, options));

        try
        {
            var editor = services.GetKeyedService<FirstTagEditor>(name) is { } find
                ? await find(cancellationToken).ConfigureAwait(false)
                : null;
            SubscribeHandlers();
            var prepared = Prepare(editor);
            Running = (Context.TestHost as TestMember)?.Start(prepared, starter)
                ?? StartNode(prepared, starter);

            foreach (var database in prepared.SeedProviders.OfType<DatabaseSeedProvider>())
            {
                _databases.Add(database);
                database.Start(Running);
            }

            AddPages(Running);

            // The application's callbacks, and a start that awaits a call, come before the member's own stop.
            services
                .GetService<IHostApplicationLifetime>()
                ?.ApplicationStopping.Register(Running.Stop.CancelWaitingCalls);
        }
        catch (Exception exception)
        {
            // A finding may explain the failure.
            Context.Checks.Open([.. Settings.AcknowledgedChecks]);
            _started.TrySetException(exception);
            _context?.Stop();
            throw;
        }

        Context.Start(Running);
        _started.TrySetResult(Running);
        RunHandlers();
    }

    private async Task AwaitJoinAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (Settings.JoinTimeout is { } limit)
            {
                await WaitUntilActiveAsync(cancellationToken)
                    .WaitAsync(limit, cancellationToken)
                    .ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
            when (services.GetService<IHostApplicationLifetime>()?.ApplicationStopping.IsCancellationRequested
                == true
            )
        {
            // A start that throws would end the process without its stop, and so without a handover.
        }
        catch (TimeoutException exception)
        {
            throw new SwimStartException(
                $"{new KnownNames(Node.Snapshot).Describe(Identity)} did not join a cluster within JoinTimeout ({Settings.JoinTimeout}). {Node.Context.View.Permit.Obstacle ?? "Check that a seed runs, has the same keys and ClusterName, and can be reached."}",
                exception
            );
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>A container that has only resolved a feature, as in a unit test, may be disposed in this way.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    public ValueTask DisposeAsync() => new(DisposeAsync(CancellationToken.None));

    /// <summary>
    /// A host is often stopped twice at once, by <c>RunAsync</c> and by a call of <c>StopAsync</c>. The second disposal waits for the first,
    /// because it would otherwise close the messenger before the last messages and the farewell are sent.
    /// </summary>
    private async Task DisposeAsync(CancellationToken shutdown)
    {
        await _disposal.WaitAsync(CancellationToken.None).ConfigureAwait(false);

        try
        {
            await EndMemberAsync(shutdown).ConfigureAwait(false);
        }
        finally
        {
            _disposal.Release();
        }
    }

    private async Task EndMemberAsync(CancellationToken shutdown)
    {
        AppDomain.CurrentDomain.ProcessExit -= FinishAtExit;

        if (Running is { } node)
        {
            await node.Stop.EndAsync(this, shutdown).ConfigureAwait(false);
        }
        else
        {
            // The member has never started, but services may have used its context.
            _context?.Stop();
            _context?.Messenger.Close();
        }

        _seedsFile?.Dispose();

        // Ends the waits for a start that did not happen.
        _started.TrySetException(new ObjectDisposedException(nameof(ISwimCluster)));
        _ = _started.Task.Exception;
        ThrowIfLost();
    }

    /// <summary>Waits for the start of the member.</summary>
    private Task<SwimNode> NodeAsync(
        CancellationToken cancellationToken,
        [CallerMemberName] string call = ""
    ) => HostStart.Explain(_started.Task.WaitAsync(cancellationToken), call);

    private static SwimNode StartNode(SwimNodeOptions options, NodeStarter starter)
    {
        try
        {
            return starter(options);
        }
        catch (SwimStartException exception) when (RunningNodes.ListenAt(options.BindEndPoint))
        {
            throw new SwimStartException(
                $"{exception.Message} Another member of this process has it. In a test with several hosts, call services.IsolateSwim() for each.",
                exception.InnerException ?? exception
            );
        }
    }

    /// <summary>Adds what the container has for the member. Some of it, such as tags, is known only once the other services have started.</summary>
    private SwimNodeOptions Prepare(TagEditor? editor)
    {
        var settings = services.GetMemberSettings(name);
        var node = settings.Node;
        var seedProviders = Isolation is null ? services.GetKeyedServices<ISeedProvider>(name) : [];
        var databases =
            Isolation is null && settings.UsesDatabase
                ? services.GetKeyedServices<DatabaseSeedProvider>(name)
                : [];
        _seedsFile = Settings.SeedsFile is null ? null : new FileSeedProvider(Settings.SeedsFile);
        _tags = new LastingTags(
            services
                .GetKeyedServices<TagSource>(name)
                .SelectMany(source => source(services))
                .Concat(Settings.ServiceTags),
            editor
        );
        var seeds = node.SeedProviders.Concat(seedProviders).Concat(databases);
        var handlers = node.QueryHandlers.ToDictionary();

        foreach (var named in services.GetKeyedServices<NamedQueryHandler>(name))
        {
            handlers[named.Name] = named.Handler;
        }

        return node with
        {
            Tags = _tags.Begin(node.Tags),
            SeedProviders = _seedsFile is null ? [.. seeds] : [.. seeds, _seedsFile],
            QueryHandlers = handlers,
            LoggerFactory = services.GetService<ILoggerFactory>() ?? node.LoggerFactory,
            MeterFactory = node.MeterFactory ?? services.GetService<IMeterFactory>(),
            TimeProvider = services.GetService<TimeProvider>() ?? node.TimeProvider,
            NodeName = node.NodeName ?? (name.Length == 0 ? null : name),
        };
    }
}
