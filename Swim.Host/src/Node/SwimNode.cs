using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.Logging;
using Swim.Host.Telemetry;

namespace Swim.Host;

/// <summary>
/// A running member of a cluster over UDP. It joins through its seeds, keeps track of the other members, and leaves
/// when it is disposed.
/// </summary>
/// <remarks>
/// Safe for use by any thread. Properties read a snapshot, which is consistent and costs nothing.
/// </remarks>
public sealed partial class SwimNode : ISwimCluster, IAsyncDisposable
{
    private readonly SwimNodeOptions _options;
    private readonly SwimInstance<NodeIdentity> _instance;
    private readonly UdpTransport _transport;
    private readonly StreamTransport? _streams;
    private readonly NodeTelemetry _telemetry;
    private readonly EventFeed _events;
    private readonly PacketGuard _guard;
    private readonly IncarnationSignatures? _signatures;
    private readonly NodeLoop _loop;
    private readonly OwnMetadata _metadata;
    private readonly ClusterKeys _keys;
    private readonly EventSubscriptions _published;
    private readonly EventGaps _gaps;
    private readonly QueryAsking _asking;
    private readonly QueryAnswering _answering;
    private readonly SeedSources _seeds;
    private readonly Joiner _joiner;
    private readonly NodeRecorder? _recorder;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _firstActive = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly Task _running;
    private readonly Task _receiving;
    private readonly Task _streaming;
    private readonly Task _answers;
    private readonly Task _rotating;
    private readonly Task _joining;
    private readonly Task _remembering;
    private int _disposed;

    private SwimNode(
        SwimNodeOptions options,
        UdpTransport transport,
        StreamTransport? streams,
        NodeTelemetry telemetry,
        RememberedMembers? remembered,
        IncarnationSignatures? signatures,
        SwimInstance<NodeIdentity> instance,
        ulong randomSeed
    )
    {
        _options = options;
        _transport = transport;
        _streams = streams;
        _telemetry = telemetry;
        _signatures = signatures;
        _instance = instance;
        _logger = options.LoggerFactory.CreateLogger<SwimNode>();
        _recorder = NodeRecorder.Start(options, instance, randomSeed, _logger);
        _evidence = CreateEvidenceLog();
        instance.Observe(_evidence);
        instance.Watch(telemetry);
        telemetry.Observe(
            () => instance.Snapshot,
            () => transport.QueueLength,
            () => streams?.OpenConnections ?? 0
        );
        _events = new EventFeed(options.EventQueueCapacity, () => instance.Snapshot, telemetry);
        _guard = CreateGuard(options, instance);
        _loop = new NodeLoop(
            instance,
            transport,
            streams,
            _guard,
            telemetry,
            _events,
            options.TimeProvider,
            _logger
        );
        _metadata = new OwnMetadata(options, _guard.Credentials.Keys.Claim, signatures?.PublicKey ?? default);
        _keys = new ClusterKeys(_loop, _guard, _metadata, options, () => instance.Snapshot, _logger);
        _seeds = new SeedSources(options, remembered, _logger);
        _joiner = new Joiner(options, _seeds, instance.Identity, _loop, _logger);
        _seeds.Changed += _joiner.Reconsider;
        _loop.Occurred += OnOccurred;
        _published = new EventSubscriptions(options.EventQueueCapacity);
        _gaps = WatchForGaps();
        _asking = new QueryAsking(_loop, options.TimeProvider);
        _answering = new QueryAnswering(_loop, options, () => Snapshot, _logger);
        _loop.Delivered += OnDelivered;
        _loop.ToldKeys += _keys.Told;

        // Before the loop runs, so that the first packets have it.
        _metadata.Begin(instance, _loop);

        ReportStart();
        _running = Task.Run(RunAsync);
        _receiving = Task.Run(() => transport.ReceiveAsync(_loop.Wake, _stop.Token));
        _streaming = streams is null
            ? Task.CompletedTask
            : Task.Run(() => streams.RunAsync(_loop.Wake, _stop.Token));
        _answers = Task.Run(() => _answering.RunAsync(_stop.Token));
        _rotating = Task.Run(() => _keys.RunAsync(_stop.Token));
        _joining = Task.Run(JoinAsync);
        _remembering = remembered is null
            ? Task.CompletedTask
            : Task.Run(() => remembered.RunAsync(() => instance.Snapshot, _stop.Token));
    }

    /// <summary>
    /// Starts a member: binds its sockets and begins to join. The member rejects custom broadcasts.
    /// </summary>
    /// <param name="options">The options of the node.</param>
    /// <exception cref="ArgumentException">
    /// An option is out of bounds, or a seed is this node itself; the message names it.
    /// </exception>
    /// <exception cref="SwimStartException">
    /// A socket cannot be bound, or the file of the recording cannot be made, for instance because it exists.
    /// </exception>
    public static SwimNode Start(SwimNodeOptions options) =>
        Start(
            options,
            (identity, protocol, randomSeed) =>
                new SwimInstance<NodeIdentity>(identity, options.Config, protocol, randomSeed)
        );

    /// <summary>Starts a member that disseminates custom broadcasts.</summary>
    /// <param name="options">The options of the node.</param>
    /// <param name="handler">
    /// Receives the custom broadcasts and tells new ones from known ones. The loop of the node calls it, so it
    /// should be quick.
    /// </param>
    /// <typeparam name="TKey">The key by which the handler names an item.</typeparam>
    /// <inheritdoc cref="Start(SwimNodeOptions)"/>
    public static SwimNode Start<TKey>(SwimNodeOptions options, IBroadcastHandler<NodeIdentity, TKey> handler)
        where TKey : IInvalidates<TKey>
    {
        ArgumentNullException.ThrowIfNull(handler);

        return Start(
            options,
            (identity, protocol, randomSeed) =>
                SwimInstance<NodeIdentity>.WithCustomBroadcast(
                    identity,
                    options.Config,
                    protocol,
                    randomSeed,
                    handler
                )
        );
    }

    /// <summary>The identity of this node. It changes when the node is declared Down and rejoins (R5.3).</summary>
    public NodeIdentity Identity => _instance.Identity;

    /// <summary>The endpoint at which this node listens.</summary>
    public IPEndPoint LocalEndPoint => _transport.LocalEndPoint;

    /// <summary>Whether this node is Idle, Active or Defunct (R4.1).</summary>
    public ConnectionState ConnectionState => _instance.ConnectionState;

    /// <summary>The other active members, in no particular order.</summary>
    public IReadOnlyList<MemberRecord<NodeIdentity>> Members => _instance.Members;

    /// <summary>All that this node knows at this moment.</summary>
    public SwimSnapshot<NodeIdentity> Snapshot => _instance.Snapshot;

    /// <summary>The keys of the cluster, and the steps to change them (R18.3).</summary>
    public ISwimKeys Keys => _keys;

    /// <summary>The figures of this node since it started.</summary>
    public SwimNodeStatistics Statistics => _telemetry.Statistics;

    /// <summary>The last probes that ended, at most 128, the latest last (R7).</summary>
    public IReadOnlyList<SwimProbe> RecentProbes => _telemetry.RecentProbes;

    /// <summary>
    /// Completes when the node ends: successfully after <see cref="DisposeAsync"/>, with an exception if it failed.
    /// </summary>
    public Task Completion => _running;

    /// <summary>While true the node neither sends nor receives, as on a network that is down. For tests.</summary>
    internal bool IsCutOff
    {
        get => _transport.IsCutOff;
        set
        {
            _transport.IsCutOff = value;
            _streams?.IsCutOff = value;
        }
    }

    /// <summary>
    /// Leaves the cluster, unless <see cref="SwimNodeOptions.LeaveOnDispose"/> is off, and stops. It takes at most
    /// <see cref="SwimNodeOptions.LeaveTimeout"/>.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        var started = Stopwatch.GetTimestamp();

        if (_options.LeaveOnDispose && !_running.IsCompleted && !Snapshot.HasLeft)
        {
            try
            {
                await LeaveAsync().WaitAsync(_options.LeaveTimeout).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                Log.LeaveTimedOut(_logger, _options.LeaveTimeout);
            }
            catch (ObjectDisposedException)
            {
                // The loop ended by itself, and can send no farewell.
            }
#pragma warning disable CA1031 // The node must stop even if the user's code throws while leaving.
            catch (Exception exception)
#pragma warning restore CA1031
            {
                Log.LeaveFailed(_logger, exception);
            }
        }

        _seeds.Dispose();
        await _stop.CancelAsync().ConfigureAwait(false);
        _loop.Stop();

        // A user's handler that hangs is not awaited for longer than LeaveTimeout.
        var left = _options.LeaveTimeout - Stopwatch.GetElapsedTime(started);
        var stopped = Task.WhenAll(
            _running,
            _receiving,
            _streaming,
            _answers,
            _rotating,
            _joining,
            _remembering
        );
        await Task.WhenAny(stopped, Task.Delay(left > TimeSpan.Zero ? left : TimeSpan.Zero))
            .ConfigureAwait(false);

        _transport.Dispose();
        _streams?.Dispose();
        _loop.Dispose();
        _keys.Dispose();

        if (_running.IsCompleted)
        {
            _guard.Dispose();
            _signatures?.Dispose();
        }

        EndStreams();
        _recorder?.Dispose();
        _telemetry.Dispose();
        _firstActive.TrySetException(new ObjectDisposedException(nameof(SwimNode)));

        // Read, so that it is no unobserved exception when no caller waits for it.
        _ = _firstActive.Task.Exception;
        _stop.Dispose();
        Log.Stopped(_logger, Identity);
    }

    private static SwimNode Start(
        SwimNodeOptions options,
        Func<NodeIdentity, WireProtocol<NodeIdentity>, ulong, SwimInstance<NodeIdentity>> create
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        options = options.Adapt(out var protocol);
        var telemetry = new NodeTelemetry(options.MeterFactory, options.NodeName, options.TimeProvider);
        UdpTransport? transport = null;
        StreamTransport? streams = null;
        IncarnationSignatures? signatures = null;

        try
        {
            (transport, streams) = NodeSockets.Bind(options, telemetry);
            var advertised = options.ChooseAdvertised();

            if (advertised.Port == 0)
            {
                advertised = new IPEndPoint(advertised.Address, transport.LocalEndPoint.Port);
            }

            var remembered = RememberedMembers.Open(options, options.LoggerFactory.CreateLogger<SwimNode>());
            var identity = NodeIdentity.Create(advertised, options.TimeProvider);
            identity = remembered?.Supersede(identity) ?? identity;
            options = WithOtherSeeds(options, identity, transport.LocalEndPoint);
            var randomSeed = options.ChooseRandomSeed();
            signatures =
                options.Signing == SwimSigning.None
                    ? null
                    : new IncarnationSignatures(
                        options.Signing,
                        identity,
                        options.TimeProvider,
                        () => telemetry.Refused(SwimError.Forged)
                    );
            var codec = new PlausibleIdentityCodec(
                options.TimeProvider,
                signatures is null ? protocol.Codec : new SigningCodec(signatures)
            );
            var instance = create(identity, protocol.With(codec, codec.IsPlausible), randomSeed);
            signatures?.Self = () => (instance.Identity, instance.Snapshot.Incarnation);
            return new SwimNode(
                options,
                transport,
                streams,
                telemetry,
                remembered,
                signatures,
                instance,
                randomSeed
            );
        }
        catch
        {
            transport?.Dispose();
            streams?.Dispose();
            signatures?.Dispose();
            telemetry.Dispose();
            throw;
        }
    }

    private static PacketGuard CreateGuard(SwimNodeOptions options, SwimInstance<NodeIdentity> instance) =>
        new(
            options.CreateCredentials(),
            options.Config.MaxPacketSize,
            () => instance.Identity,
            options.TimeProvider
        )
        {
            IsOff = options.WireProtocol?.IsFoca == true,
        };

    private void OnOccurred(SwimEvent<NodeIdentity> occurred)
    {
        _gaps.Occurred(occurred);
        _keys.Occurred(occurred);
        _signatures?.Occurred(occurred, Snapshot);

        switch (occurred.Kind)
        {
            case SwimEventKind.Active:
                _firstActive.TrySetResult();
                break;
            case SwimEventKind.Idle:
                _joiner.Reconsider();
                break;
        }
    }

    private async Task RunAsync()
    {
        try
        {
            await _loop.RunAsync().ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            Log.LoopFailed(_logger, exception, Identity);
            _firstActive.TrySetException(exception);
            throw;
        }
        finally
        {
            EndStreams();
        }
    }

    private void EndStreams()
    {
        _events.Complete();
        _published.Complete();
        _asking.End();
    }
}
