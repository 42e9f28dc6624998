using System.Net;

namespace Swim.Host;

/// <summary>
/// A running cluster member with its own sockets, for programs that do not use <c>AddSwim</c>. It joins
/// through its seeds, tracks the other members, and leaves when it is disposed.
/// </summary>
/// <remarks>
/// The class is thread-safe. Successive reads may see different states, so read <see cref="Snapshot"/> once
/// if several values must be consistent.
/// </remarks>
public sealed partial class SwimNode : ISwimCluster, IAsyncDisposable
{
    private readonly NodeLoop _loop;
    private readonly AssembledMember _parts;
    private readonly NodeReaders _readers;
    private readonly RecordingFiles _recording;
    private TestControls? _testControls;

    private SwimNode(SwimNodeOptions options, MemberContext? ofService, InstanceMaker create)
    {
        options.Validate();
        var keys = MemberChecks.RequireKeys(options);
        Context = ofService ?? new(MemberSetup.Of(options, new ThreadScheduler()));
        var messenger = Context.Messenger.Driver;
        var (bind, advertised) = MachineAddresses.Choose(options);
        options = options with
        {
            BindEndPoint = bind,
            Logger = new NamingLog(options.Logger ?? new QueuedLog(options.CreateLogger())),
        };
        _recording = new RecordingFiles(options) { Delayed = Notice };
        var clock = new MemberClock(options.TimeProvider.GetUtcNow());
        var telemetry = new NodeTelemetry(options.MeterFactory, options.NodeName, clock);
        _loop = new NodeLoop(options, telemetry);
        _testControls = Context.TestHost is { } test ? new(_loop, messenger, test) : null;
        _readers = new NodeReaders(options.EventQueueCapacity, telemetry);

        try
        {
            MemberChecks.Run(options, LocalEndPoint, Context.Checks);
            Context.Checks.Open(options.AcknowledgedChecks);
            var world = new Surroundings(
                _loop,
                clock,
                telemetry,
                LocalEndPoint,
                advertised,
                keys,
                options.KeyProvider?.CanSaveKeys == true,
                Errands.ReadMembers(options),
                _recording.Open,
                _readers,
                _readers.Publish,
                messenger.Post,
                Context.Checks,
                Context.StopClock
            );
            _parts = new AssembledMember(options, world, create);
            Member.Metadata.RequireRoomFor(messenger.Offer);
            FollowProviders(options);
            Stop = Context.Attach(
                new OwnMember(_parts, _loop.Post, Context.SharedQueue),
                messenger.Use(_loop.Streams, _loop.Sockets),
                CloseAsync
            );
            _loop.Start(Member, _parts.Diagnosis.Hints.CountByKind, Failed);
        }
        catch
        {
            _loop.Dispose();
            telemetry.Dispose();
            throw;
        }

        Keys = new NodeKeys(_loop, _parts);
        _ = WaitForJoinAsync();
        _fetched = WaitForLifeAsync(life => life.HasArrived);
        Begin(isOfService: ofService is not null);
    }

    private void Begin(bool isOfService)
    {
        RunningNodes.Add(this);

        // A service first adds its own pages, to which those of the extensions yield.
        if (!isOfService)
        {
            Context.Start(this);
        }

        if (_parts.Joiner is not null)
        {
            _ = TraceJoinAsync();
        }
    }

    /// <summary>Starts a member: binds its sockets, and begins to join in the background.</summary>
    /// <remarks>
    /// A seed that is the node's own address is skipped, so all members can share one list of seeds. The
    /// member rejects custom broadcasts, unless you use the overload that takes a handler.
    /// </remarks>
    /// <param name="options">The options of the node.</param>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it.</exception>
    /// <exception cref="SwimStartException">
    /// A socket cannot be bound, or other machines can reach the node and it has no key.
    /// </exception>
    public static SwimNode Start(SwimNodeOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return StartIn(null, options);
    }

    /// <summary>
    /// Starts a member that has a handler for custom broadcasts: binds its sockets, and begins to join in the
    /// background.
    /// </summary>
    /// <remarks>
    /// A seed that is the node's own address is skipped, so all members can share one list of seeds.
    /// </remarks>
    /// <param name="options">The options of the node.</param>
    /// <param name="handler">
    /// Receives the custom broadcasts, and decides which are new. It runs on the node's protocol thread, so
    /// it must be fast.
    /// </param>
    /// <typeparam name="TKey">The type of the key by which the handler identifies a broadcast.</typeparam>
    /// <inheritdoc cref="Start(SwimNodeOptions)"/>
    public static SwimNode Start<TKey>(SwimNodeOptions options, IBroadcastHandler<NodeIdentity, TKey> handler)
        where TKey : IInvalidates<TKey>
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(handler);
        return StartIn(null, options, handler);
    }

    /// <summary>Starts a node in the context that a service has created for it, or else in a context of its own.</summary>
    internal static SwimNode StartIn(MemberContext? ofService, SwimNodeOptions options) =>
        new(options, ofService, (identity, protocol, randomSeed) =>
            new SwimInstance<NodeIdentity>(identity, options.Config, protocol, randomSeed)
        );

    /// <inheritdoc cref="StartIn(MemberContext, SwimNodeOptions)"/>
    internal static SwimNode StartIn<TKey>(
        MemberContext? ofService,
        SwimNodeOptions options,
        IBroadcastHandler<NodeIdentity, TKey> handler
    )
        where TKey : IInvalidates<TKey> =>
        new(options, ofService, (identity, protocol, randomSeed) =>
            SwimInstance<NodeIdentity>.WithCustomBroadcast(
                identity,
                options.Config,
                protocol,
                randomSeed,
                handler
            )
        );

    /// <summary>The identity of the local member: its endpoint and generation.</summary>
    /// <remarks>
    /// By default, a member that is wrongly declared Down keeps its identity; with
    /// <see cref="SwimConfig.DownIsFinal"/> it gets a new one. The identity also changes when, for example,
    /// the member rejoins after leaving, or its address changes.
    /// </remarks>
    public NodeIdentity Identity => Instance.Identity;

    /// <summary>The endpoint on which the local member listens.</summary>
    public IPEndPoint LocalEndPoint => _loop.Packets.LocalEndPoint;

    /// <summary>
    /// The local member's connection to the cluster: Idle (alone), Active (knows other members) or Defunct
    /// (left or was declared Down).
    /// </summary>
    public ConnectionState ConnectionState => Instance.ConnectionState;

    /// <summary>
    /// Whether the local member is still trying its seeds, and does not know yet if a cluster exists. While
    /// it is, it owns no partition keys and runs no jobs.
    /// </summary>
    /// <remarks>
    /// Joining ends when the member learns of another member, or begins a cluster because it is the only one of its
    /// seeds that runs. A silent seed does not end it, unless <see cref="SwimNodeOptions.AloneAfter"/> is set.
    /// </remarks>
    public bool IsJoining => Life is { HasMetNobody: true, Admission: Admission.Waiting };

    /// <summary>
    /// The other members that are active (Alive or Suspect), in no particular order. The local member is not
    /// included.
    /// </summary>
    public IReadOnlyList<MemberRecord<NodeIdentity>> Members => Instance.Members;

    /// <summary>An immutable snapshot of the local member's current view of the cluster.</summary>
    public SwimSnapshot<NodeIdentity> Snapshot => Instance.Snapshot;

    /// <summary>The cluster's encryption keys, and the operations that rotate them.</summary>
    public ISwimKeys Keys { get; }

    /// <summary>
    /// The messenger for direct messages, calls and topics. It uses no resources until it is first used.
    /// </summary>
    public ISwimMessenger Messenger => Context.Messenger;

    /// <summary>The local member's packet and probe counters since it started.</summary>
    public SwimNodeStatistics Statistics => Member.Telemetry.Statistics;

    /// <summary>The results of the local member's latest probes, at most 128, oldest first.</summary>
    public IReadOnlyList<SwimProbe> RecentProbes => Member.Telemetry.RecentProbes();

    /// <inheritdoc/>
    public IReadOnlyList<SwimEvidence> Evidence => _parts.Diagnosis.Evidence.Read();

    /// <inheritdoc/>
    public IReadOnlyList<SwimHint> Hints => _parts.Diagnosis.Hints.Read();

    /// <summary>
    /// A task that completes when the node has stopped: successfully after <see cref="DisposeAsync"/>, or
    /// with an exception if the node failed.
    /// </summary>
    public Task Completion => _loop.Completion;

    /// <summary>While true the node neither sends nor receives, as on a network that is down. For tests.</summary>
    internal bool IsCutOff
    {
        get => _testControls?.IsCutOff == true;
        set => TestControls.IsCutOff = value;
    }

    /// <inheritdoc cref="SeedReach.OfProvider"/>
    internal string? SeedsMisconfiguration
    {
        set
        {
            _parts.SeedReach.OfProvider = value;
            _loop.Post(_parts.ExtensionFeed.ScheduleComparison);
        }
    }

    /// <summary>The messenger and the extensions of this member.</summary>
    internal MemberContext Context { get; }

    internal MemberStop Stop { get; }

    /// <summary>A node that belongs to no test host gets them when a test first cuts it off.</summary>
    internal TestControls TestControls => _testControls ??= new(_loop, Context.Messenger.Driver, host: null);

    /// <summary>Whether its metadata has all that its features and subscriptions offer now.</summary>
    internal bool HasPublishedOffer => _parts.MessengerFeed.HasPublished(Context.Messenger.Driver.Offer);

    internal Life Life => Member.Life.Now;

    internal SwimNodeOptions Options => Member.Options;

    /// <summary>The log of this node, which knows the names of members.</summary>
    internal NamingLog Logger => Member.Logger;

    private HostedMember Member => _parts.Member;

    private SwimInstance<NodeIdentity> Instance => Member.Instance;

    private NodeReaders Readers =>
        Stop.IsDisposed ? throw new ObjectDisposedException(GetType().FullName) : _readers;

    /// <inheritdoc/>
    public void SetHint(SwimHintKind kind, string subject, string? text) =>
        _parts.Diagnosis.Hints.Set(kind, subject, text, Member.Options.TimeProvider.GetUtcNow());

    /// <summary>
    /// Stops the node. Unless <see cref="SwimNodeOptions.LeaveOnDispose"/> is false, it first leaves the
    /// cluster, hands over its shared state and events, and delivers its pending messages. That takes
    /// <see cref="SwimNodeOptions.LeaveTimeout"/> at most, unless another member is still confirming data.
    /// </summary>
    public ValueTask DisposeAsync() => new(Stop.DisposeAsync(CancellationToken.None));

    /// <inheritdoc cref="NodeReaders.WaitAsync"/>
    internal Task WaitForLifeAsync(Func<Life, bool> holds) =>
        _readers.WaitAsync(Member.Life, _loop.Post, holds);

    /// <summary>Waits for the join and for the tags of the others, but at the start not for the whole state.</summary>
    internal Task WaitForTagsAsync() => _rejoined ?? WaitForJoinAsync();

    /// <summary>All callers share one task, because each wait takes an entry in the loop. The constructor is the first caller.</summary>
    private Task WaitForJoinAsync() =>
        Life.HasJoined ? Task.CompletedTask : _joined ??= WaitForLifeAsync(life => life.HasJoined);

    private async Task CloseAsync(CancellationToken limit)
    {
        var options = Member.Options;
        options.KeyProvider?.KeysChanged -= OnKeysChanged;
        options.SeedProviders.ToList().ForEach(provider => provider.SeedsChanged -= OnSeedsChanged);
        _loop.Stop();

        // A handler of the user, or a disk, may hang.
        await Completion.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _loop.Dispose();
        _readers.End(new ObjectDisposedException(nameof(SwimNode)));
        Member.Telemetry.Dispose();
        Log.Stopped(Member.Logger, Identity);
        var logged = (Member.Logger.Inner as QueuedLog)?.FlushAsync() ?? Task.CompletedTask;

        // After this the user may dispose what the node was given.
        await Task.WhenAll(_recording.FlushAsync(), logged, Context.FlushLogAsync(), _loop.Providers)
            .WaitAsync(limit)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Failed(string part, Exception reason)
    {
        Context.Failures.Add(part, reason);
        _readers.End(reason);
        Context.Messenger.Scheduler.Post(() => _ = Stop.AbortAsync());
    }

    private void Notice(Finding finding) => _loop.Post(() => Member.Notice(finding));

    private void FollowProviders(SwimNodeOptions options)
    {
        options.KeyProvider?.KeysChanged += OnKeysChanged;
        options.SeedProviders.ToList().ForEach(provider => provider.SeedsChanged += OnSeedsChanged);
    }

    private void OnKeysChanged(object? sender, EventArgs e) => _loop.Post(_parts.Keys.ProviderChanged);

    private void OnSeedsChanged(object? sender, EventArgs e) => _loop.Post(_parts.Joiner!.ProviderChanged);

    private async Task TraceJoinAsync()
    {
        using var span = Tracing.StartJoin();
        await _readers.FirstActive.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (_readers.FirstActive.Exception?.InnerException is { } exception)
        {
            span.Fail(exception);
        }
    }
}
