using System.Collections.Concurrent;
using System.Net;
using System.Runtime;
using System.Runtime.ExceptionServices;
using System.Threading.Channels;

namespace Swim.Host;

/// <summary>
/// Drives a <see cref="HostedMember"/> with real sockets and real time: takes requests, packets and what is due in turn. The loop, the
/// receiver and the streams have a thread each, as others must not judge this member by the thread pool of the application. Only
/// errands run there.
/// </summary>
internal sealed class NodeLoop : IMemberEffects, IDisposable
{
    // The most of a kind that are taken before the others get their turn.
    private const int RequestBatch = 1024;
    private const int PacketBatch = 256;
    private const int FrameBatch = 16;

    // How often in a row late timers yield to packets. Without a limit a flood would stop the timers.
    private const int MaxDeferrals = 256;

    private const string LoopPart = "loop";

    private readonly SwimNodeOptions _options;
    private readonly long _startedAt;
    private readonly Alarm _alarm;
    private readonly List<UdpPortCheck> _portChecks = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly Channel<Action> _requests = Channel.CreateBounded<Action>(RequestBatch);
    private readonly ConcurrentQueue<Action> _posted = [];
    private HostedMember _member = null!;
    private Func<Moment>? _readNow;
    private UInt128 _advertised;
    private string _failedPart = LoopPart;

    // When the loop was woken first since it last looked.
    private long _wokenAt = MemberClock.Never;

    /// <exception cref="SwimStartException">A socket cannot be bound; the message says what to change.</exception>
    public NodeLoop(SwimNodeOptions options, NodeTelemetry telemetry)
    {
        (_options, _startedAt) = (options, options.TimeProvider.GetTimestamp());
        var settings = new StreamSettings { Clock = options.TimeProvider };
        (Packets, Streams) = NodeSockets.Bind(options, telemetry, Listen);
        _alarm = new Alarm(options.TimeProvider);

        StreamTransport Listen(IPEndPoint at) => new(at, settings, telemetry);
    }

    public UdpTransport Packets { get; }
    public StreamTransport? Streams { get; }
    public SocketThread Sockets { get; } = new();

    /// <summary>Ends when the member has stopped and saved what it had to, or with the exception that ended the loop.</summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    /// <summary>Ends when the calls of providers of seeds have, which the stop cancels.</summary>
    public Task Providers { get; private set; } = Task.CompletedTask;

    public CancellationToken Stopping => _stopping.Token;
    public bool IsAsleep => _alarm.IsAsleep;
    public TimeSpan SleepTime => new(_alarm.DueAt - Ticks);

    private long Ticks => _options.TimeProvider.GetElapsedTime(_startedAt).Ticks;

    private Moment Now => new(Ticks, _options.TimeProvider.GetUtcNow());

    /// <param name="member">The member.</param>
    /// <param name="countHints">Counts the member's hints for their gauge.</param>
    /// <param name="failed">Is called on the loop when an exception ends it, with the name of the part that has thrown.</param>
    public void Start(
        HostedMember member,
        Func<(string Kind, int Count)[]> countHints,
        Action<string, Exception> failed
    )
    {
        ThreadStarter.Shared.Prepare();
        LateAssemblies.Load();
        _member = member;
        member.Telemetry.Observe(
            () => member.Snapshot,
            () => Packets.QueueLength,
            () => Streams?.OpenConnections ?? 0,
            countHints,
            () => member.Life.Now.IsAdmitted,
            SwimSnapshotExtensions.IsRemoved
        );

        if (Streams is not null)
        {
            Streams.Arrived = Wake;
            Streams.DialFailed = failure => Post(() => member.Paths.NoteFailure(failure));
            Streams.WatchEnded = connection => Post(() => member.Paths.Watch.OnEnded(connection));
            Streams.Screen = new ConnectionScreen(member.Networks, sender =>
                Post(() => member.Notice(new Finding.Outsider(sender, OutsiderRole.Sender)))
            );
            _ = StartThread("Swim streams", "listener", Streams.Run);
        }

        _ = StartThread("Swim receiver", "receiver", () => Packets.Receive(Wake));
        Completion = StartThread("Swim loop", LoopPart, () => Run(failed));
    }

    /// <summary>Has the loop do something that is not expected to fail.</summary>
    public void Post(Action action)
    {
        _posted.Enqueue(action);
        Wake();
    }

    /// <summary>Runs an operation on the loop and returns its result. Waits while too many operations are queued.</summary>
    /// <exception cref="ObjectDisposedException">The node stops.</exception>
    public async Task<T> InvokeAsync<T>(Func<T> operation, CancellationToken cancellationToken)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);

        try
        {
            await _requests.Writer.WriteAsync(Run, cancellationToken).ConfigureAwait(false);
        }
        catch (ChannelClosedException)
        {
            throw new ObjectDisposedException(nameof(SwimNode));
        }

        Wake();
        return await result.Task.ConfigureAwait(false);

        void Run()
        {
            try
            {
                cancellationToken.ThrowIfCancellationRequested();
                var value = _member.IsStopped
                    ? throw new ObjectDisposedException(nameof(SwimNode))
                    : operation();
                Pool.Guard(result.SetResult, value);
            }
            catch (Exception exception)
            {
                Pool.Guard(result.SetException, exception);
            }
        }
    }

    public Task InvokeAsync(Action operation, CancellationToken cancellationToken)
    {
        return InvokeAsync(Run, cancellationToken);

        bool Run()
        {
            operation();
            return true;
        }
    }

    public void Stop()
    {
        _requests.Writer.TryComplete();
        _ = Pool.CancelAsync(_stopping);
        Wake();
    }

    public void Dispose()
    {
        Packets.Dispose();
        Streams?.Dispose();
        _alarm.Dispose();
    }

    public bool SendDatagram(NodeIdentity to, ReadOnlySpan<byte> data, bool isNewFlow = false)
    {
        foreach (var check in _portChecks)
        {
            check.AskAgain(to.EndPoint);
        }

        return Packets.Send(to, data, isNewFlow);
    }

    public StreamConnection? SendFrame(
        NodeIdentity to,
        ReadOnlySpan<byte> data,
        StreamConnection? over,
        StreamPurpose purpose
    ) => Streams!.Send(to, data, over, purpose);

    public void Close(StreamConnection connection) => Streams!.Close(connection);

    public void Begin(Errand errand, Action<object?> ended)
    {
        // R20.13: the fate of another process must not wait for the thread pool.
        if (errand is CheckUdpPort check)
        {
            CheckUdp(check, ended);
            return;
        }

        if (errand is CheckTcpPort tcp)
        {
            CheckTcp(tcp, end => Post(() => ended(end)));
            return;
        }

        var running = Pool.Run(async () =>
        {
            try
            {
                var result = await Errands.RunAsync(errand, _options, Stopping).ConfigureAwait(false);
                Post(() => ended(result));
            }
            catch (OperationCanceledException) when (Stopping.IsCancellationRequested && !errand.OutlastsStop)
            { }
            catch (Exception exception)
            {
                Post(() => ended(exception));
            }
        });

        if (errand is ReadSeeds)
        {
            Providers = Providers.IsCompleted ? running : Task.WhenAll(Providers, running);
        }
    }

    private void CheckUdp(CheckUdpPort check, Action<object?> ended)
    {
        if (Packets.Network?.IsPortClosed(check.EndPoint) is { } isClosed)
        {
            Post(() => ended(isClosed));
            return;
        }

        UdpPortCheck running = null!;
        running = UdpPortCheck.Check(check, Sockets, result => Post(() => End(result)));

        // The newest check asks first, because an older one for the same port is out of date.
        _portChecks.Insert(0, running);

        void End(object result)
        {
            _portChecks.Remove(running);
            ended(result);
        }
    }

    private void CheckTcp(CheckTcpPort check, Action<DialEnd> ended)
    {
        if (Packets.Network?.EndOfDial(check.EndPoint) is { } end)
        {
            ended(end);
            return;
        }

        TcpPortCheck.Check(check, Streams!.SourceFor(check.EndPoint), Sockets, ended);
    }

    private Task StartThread(string name, string part, Action work)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        ThreadStarter.Shared.Launch(name, StartersContext.WithCulture(Run));
        return ended.Task;

        void Run()
        {
            try
            {
                QueuedLog.MustNotWait = true;
                work();
                ended.SetResult();
            }
            catch (Exception exception)
            {
                // A node that lost one of its threads must not seem well.
                Post(() =>
                {
                    _failedPart = part;
                    ExceptionDispatchInfo.Throw(exception);
                });
                ended.SetException(exception);
            }
        }
    }

    private void Wake()
    {
        if (Volatile.Read(ref _wokenAt) == MemberClock.Never)
        {
            Volatile.Write(ref _wokenAt, Ticks);
        }

        _alarm.Wake();
    }

    private void Run(Action<string, Exception> failed)
    {
        try
        {
            for (var deferrals = 0; !_stopping.IsCancellationRequested; )
            {
                deferrals = TakeTurn(mayDefer: deferrals < MaxDeferrals) ? 0 : deferrals + 1;
            }

            // Requests from before the stop are still answered.
            while (TakeRequests()) { }
        }
        catch (Exception exception)
        {
            failed(_failedPart, exception);
            Log.LoopFailed(_member.Logger, exception, _member.Instance.Identity);
            throw;
        }
        finally
        {
            Stop();
            _member.Request(Now, _member.Stop);

            while (TakeRequests() || _member.IsSaving)
            {
                _alarm.Sleep(milliseconds: 10);
            }
        }
    }

    /// <summary>False if the timers had to wait.</summary>
    private bool TakeTurn(bool mayDefer)
    {
        var hasMore = TakeRequests();
        FollowAddress();

        // Before packets are taken, which can end a suspicion (R14.2).
        ObserveHealth();
        hasMore |= TakePackets() | TakeFrames();
        var now = ObserveHealth();

        // After a pause of the whole process, the answers that would stop late timers still wait in the socket. They go first.
        if (mayDefer && _member.AreTimersLate && (Packets.HasUnqueued || Packets.QueueLength > 0))
        {
            _alarm.Sleep(milliseconds: Packets.QueueLength > 0 ? 0 : 10);
            return false;
        }

        _member.Tick(now, _readNow ??= () => Now);

        if (!hasMore && !_stopping.IsCancellationRequested)
        {
            _alarm.SleepUntil(_member.DueAt(), Ticks);
        }

        return true;
    }

    /// <summary>Firewalls expect packets from the address that a member is known by.</summary>
    private void FollowAddress()
    {
        var self = _member.Instance.Identity;

        if (self.AddressBits != _advertised)
        {
            _advertised = self.AddressBits;
            var source = MachineAddresses.SourceFor(Packets.LocalEndPoint.Address, self.EndPoint.Address);
            Packets.SendFrom(source);
            Streams?.Source = source;
        }
    }

    private Moment ObserveHealth()
    {
        // Real pauses say nothing about a clock of a test.
        var isReal = _options.TimeProvider == TimeProvider.System;
        var collected = isReal ? GC.GetTotalPauseDuration() : default;
        var compiled = isReal ? JitInfo.GetCompilationTime(currentThread: true) : default;
        var now = Now;
        var wokenAt = Interlocked.Exchange(ref _wokenAt, MemberClock.Never);
        _member.ObserveHealth(now, wokenAt, collected, compiled);
        return now;
    }

    // Each of these returns whether more may wait.
    private bool TakeRequests()
    {
        var room = RequestBatch;

        for (; room > 0 && (_posted.TryDequeue(out var next) || _requests.Reader.TryRead(out next)); room--)
        {
            _member.Request(Now, next);
        }

        return room == 0;
    }

    private bool TakePackets()
    {
        for (var taken = 0; taken < PacketBatch && Packets.TryTake(out var datagram); taken++)
        {
            _member.ReceiveDatagram(Now, datagram.Data, datagram.Source);
            datagram.Return();
        }

        return Packets.QueueLength > 0;
    }

    private bool TakeFrames()
    {
        while (Streams?.TryTakeFailure(out var destination) == true)
        {
            _member.StreamFailed(Now, destination);
        }

        for (var taken = 0; taken < FrameBatch && Streams?.TryTake(out var frame) == true; taken++)
        {
            _member.ReceiveFrame(Now, frame.Data, frame.Connection);
            frame.Return();
        }

        return Streams?.HasQueued == true;
    }
}
