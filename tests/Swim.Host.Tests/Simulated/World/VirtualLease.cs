using System.Text.Json;

namespace Swim.Host.Tests.Simulated;

/// <summary>Stands for <see cref="LeaseRunner"/> in one process, whose clocks may drift.</summary>
internal sealed class VirtualLease : TimeProvider, ILeaseEffects
{
    private readonly VirtualCluster _cluster;
    private readonly VirtualProcess _process;
    private readonly double _speed;
    private int _alarms;
    private bool _hasChanges;

    public VirtualLease(VirtualCluster cluster, VirtualProcess process, LeaseSettings settings, double drift)
    {
        (_cluster, _process, _speed) = (cluster, process, 1 + drift);
        Logic = new Lease(settings, this, this);
        process.Messages.Subscribe(settings.Name).Handler = Answer;
        MembersChanged();
    }

    public event Action? StatusChanged;

    public Lease Logic { get; }

    /// <summary>The requests that it has sent.</summary>
    public int Calls { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public bool HasJoined => !_process.Parts.Arrival.IsJoining;

    public bool MayBeUnheard => _process.Parts.Diagnosis.MayBeUnheard;

    public override long GetTimestamp() => (long)(_process.Now.Ticks * _speed);

    public override DateTimeOffset GetUtcNow() =>
        _process.Now.TimeOfDay.AddTicks(GetTimestamp() - _process.Now.Ticks);

    public void MembersChanged()
    {
        if (!_hasChanges)
        {
            _hasChanges = true;
            Later(0, Follow);
        }

        void Follow()
        {
            _hasChanges = false;
            Logic.Follow(_process.Parts.Member.Snapshot);
        }
    }

    public void Send(NodeIdentity to, LeaseRequest request, TimeSpan timeout, Action<LeaseReply?> ended)
    {
        Calls++;
        var bytes = JsonSerializer.SerializeToUtf8Bytes(request, LeaseJson.Default.LeaseRequest);
        var call = _process.Messages.Ask(to, Logic.Settings.Name, bytes, timeout.TotalSeconds / _speed);
        _process.Messages.WhenEnded(call, () => Later(0, End));

        void End() =>
            ended(
                call.Failure is null ? LeaseJson.Read(call.Reply.Span, LeaseJson.Default.LeaseReply) : null
            );
    }

    public Fate FateOf(NodeIdentity process) => _process.Messages.Logic.FateOf(process);

    public void StepAfter(TimeSpan wait)
    {
        // A real timer may ring a little early.
        var alarm = ++_alarms;
        wait -= wait.TotalMilliseconds > 5 ? TimeSpan.FromMilliseconds(alarm % 3) : TimeSpan.Zero;
        Later(
            (wait.TotalSeconds / _speed) + 0.0001,
            () => (alarm == _alarms ? Logic.Step : (Action?)null)?.Invoke()
        );
    }

    public void Changed(LeaseStatus status) => StatusChanged?.Invoke();

    private void Later(double seconds, Action action) =>
        _cluster.After(seconds, () => _process.Call(_ => action()));

    private void Answer(SwimMessage call)
    {
        if (call.Kind != SwimMessageKind.Call)
        {
            return;
        }

        var request = LeaseJson.Read(call.Payload.Span, LeaseJson.Default.LeaseRequest)!;

        if (Logic.Answer(call.Sender, request) is { } reply)
        {
            call.Reply(reply, LeaseJson.Default.LeaseReply);
        }
        else
        {
            call.Fail("It has not started.");
        }
    }
}
