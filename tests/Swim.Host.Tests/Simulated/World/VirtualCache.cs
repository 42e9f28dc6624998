using Microsoft.Extensions.Caching.Memory;
using Swim.Caching;

namespace Swim.Host.Tests.Simulated;

/// <summary>
/// An instance of a service with a cluster memory cache. It stands for the service that drives the backplane: it starts a process on a
/// machine, passes on messages and events, and stops as a host does.
/// </summary>
internal sealed class VirtualCache : TimeProvider, IBackplaneWorld, ILocalCache
{
    public const string Topic = "memory-cache.default";

    private readonly VirtualCluster _cluster;
    private readonly VirtualMessenger _messages;
    private readonly ClusterMemoryCache _memory;
    private bool _wasReady;

    public VirtualCache(VirtualCluster cluster, VirtualMachine machine, ClusterCacheOptions options)
    {
        _cluster = cluster;
        Machine = machine;
        machine.Options = machine.Options with { Tags = new Dictionary<string, string> { [Topic] = "on" } };
        Process = machine.Start().Process;
        _messages = Process.Messages;
        Backplane = new Backplane(
            Topic,
            options,
            this,
            new CacheMetrics(UnheardMeter.Instance, Topic, null),
            Log
        );
        _memory = new ClusterMemoryCache(Backplane, new MemoryCache(new MemoryCacheOptions()), "");
        Backplane.Attach(this);

        Subscription = _messages.Subscribe(Topic);
        Subscription.Handler = Backplane.Receive;
        _messages.AddPublication(Topic);
        Backplane.Start(this);
        Process.Told += change => Later(() => Backplane.Follow(new WatchedEvent(change, Snapshot)));
        Process.EventPublished += told => Later(() => Receive(told));
        Every(Backplane.StepPeriod.TotalSeconds, Backplane.Step);
        Every(0.1, Poll);
    }

    public VirtualMachine Machine { get; }
    public VirtualProcess Process { get; }
    public Backplane Backplane { get; }
    public VirtualSubscription Subscription { get; }
    public TestLog Log { get; } = new();
    public IMemoryCache Memory => _memory;

    /// <summary>The clearings that have dropped entries.</summary>
    public List<ClearReason> Clearings { get; } = [];

    /// <summary>The age of the last confirmation that the backplane has reported to the cache.</summary>
    public TimeSpan? ConfirmedAge { get; private set; }

    /// <summary>The payloads of the events that it has published.</summary>
    public List<byte[]> SentEvents { get; } = [];

    /// <summary>While true the store of events is full.</summary>
    public bool AreEventsRefused { get; set; }

    public bool IsStopping { get; private set; }

    public bool IsAvailable => Process is { IsRunning: true, IsPaused: false } && !HasStopped;

    public bool HasStopped { get; private set; }

    public bool IsReady => UnconfirmedTime != TimeSpan.MaxValue;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public SwimSnapshot<NodeIdentity> Snapshot => Process.Parts.Member.Snapshot;

    public bool HasChannels => Process.Parts.Member.Options.Streams;

    public bool MayBeCutOff => Process.Parts.Diagnosis.MayBeCutOff;

    public TimeSpan UnconfirmedTime =>
        HasChannels ? _messages.Call(messenger => messenger.UnconfirmedTime(Subscription.Subscriber))
        : Process.HasJoined ? TimeSpan.Zero
        : TimeSpan.MaxValue;

    public TimeSpan SinceAnsweredProbe =>
        Process.Parts.Member.Telemetry.RecentProbes().LastOrDefault(probe => probe.RoundTrip is not null)
            is { RoundTrip: not null } last
            ? GetUtcNow() - last.StartedAt
            : TimeSpan.MaxValue;

    public IReadOnlyList<NodeIdentity> Others =>
        HasChannels
            ? [.. _messages.Call(messenger => messenger.ReceiversOf(Topic)).Except([Snapshot.Identity])]
            : [];

    public override string ToString() => $"instance {Machine.Number}";

    public override long GetTimestamp() => Process.Now.Ticks;

    public override DateTimeOffset GetUtcNow() => Process.Now.TimeOfDay;

    /// <summary>The cached value, or else this one, which is then cached.</summary>
    public int Get(string key, int loaded) => Memory.GetOrCreate(key, _ => loaded);

    public bool Has(string key) => Memory.TryGetValue(key, out _);

    /// <summary>Removes a key, and waits for all instances.</summary>
    public Task<bool> RemoveAndWait(string key)
    {
        Memory.Remove(key);
        return Backplane.WaitForInstancesAsync();
    }

    /// <summary>Waits until it is ready, leaves, finishes its requests for so long, and says farewell.</summary>
    public void Stop(double finishSeconds = 0)
    {
        IsStopping = true;
        var deadline = _cluster.Seconds + Machine.Options.LeaveTimeout.TotalSeconds;
        Leave();

        void Leave()
        {
            if (!IsReady && _cluster.Seconds < deadline)
            {
                Later(Leave, 0.01);
                return;
            }

            Poll();
            Machine.Leave();
            Later(End, finishSeconds);
        }

        void End()
        {
            Backplane.WarnIfUndelivered();
            Backplane.Stop();
            HasStopped = true;
            Process.Stop();
        }
    }

    public void RequestConfirmation() =>
        _messages.Call(messenger => messenger.RequestConfirmation(Subscription.Subscriber));

    public ValueTask<string?> PublishAsync(byte[] message)
    {
        var accepted = new TaskCompletionSource<string?>();
        var publish = _messages.Publish(Topic, message);
        _messages.WhenEnded(publish, () => accepted.SetResult(HasChannels ? publish.Failure?.Message : null));
        return new ValueTask<string?>(accepted.Task);
    }

    public void Send(NodeIdentity to, byte[] message, Action failed)
    {
        var send = _messages.Send(to, Topic, message);
        _messages.WhenEnded(send, () => (send.Failure is null ? null : failed)?.Invoke());
    }

    public void Call(NodeIdentity to, byte[] message, TimeSpan timeout, Action<CallResult> ended)
    {
        var call = _messages.Ask(to, Topic, message, timeout.TotalSeconds);
        _messages.WhenEnded(
            call,
            () => ended(call.Failure is { } failure ? CallResult.Of(failure) : new(call.Reply))
        );
    }

    void ILocalCache.Apply(in Removal removal) => _memory.Apply(removal);

    bool ILocalCache.Clear(ClearReason reason)
    {
        var hadEntries = _memory.Clear(reason);
        Clearings.AddRange(hadEntries ? [reason] : []);
        return hadEntries;
    }

    void ILocalCache.Confirmed(TimeSpan age) => ConfirmedAge = age;

    /// <summary>Runs code of the process later, but not while that is paused, nor after its end.</summary>
    public void Later(Action action, double seconds = 0) =>
        _cluster.After(
            seconds,
            () =>
            {
                if (Process is { IsRunning: true, IsPaused: true })
                {
                    _cluster.At(Process.PausedUntil, () => Later(action));
                }
                else if (IsAvailable)
                {
                    action();
                }
            }
        );

    private void Every(double seconds, Action action) =>
        Later(action + (() => Every(seconds, action)), seconds);

    private void Receive(ClusterEvent told)
    {
        if (told.Name == Topic || told.IsGap)
        {
            Backplane.Receive(told);
        }
    }

    private void Poll()
    {
        if (!_wasReady && IsReady)
        {
            _wasReady = true;
            Backplane.Step();
        }

        if (Backplane.TakeEvent() is not { } payload)
        {
            return;
        }

        var member = Process.Parts.Member;
        var failure = AreEventsRefused
            ? new SwimException(SwimError.NoRoom, "There is no room.")
            : (SwimException?)
                Record.Exception(() =>
                    Machine.Do(() => member.Instance.PublishEvent(Topic, payload, member.Runtime))
                );
        SentEvents.AddRange(failure is null ? [payload] : []);
        Backplane.EventPublished(failure);
    }
}
