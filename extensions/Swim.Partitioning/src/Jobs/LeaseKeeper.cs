using System.Text.Json;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Puts a <see cref="Lease"/> behind the member's door. It outlasts its jobs while it is a voter, because a member that began anew under the
/// same identity would forget its promise. The lease has a lock of its own, and jobs call it directly, so its effects come on any thread.
/// </summary>
internal sealed class LeaseKeeper : Extension, ILeaseEffects
{
    private readonly TimeProvider _clock;

    public LeaseKeeper(IExtensionEffects effects, LeaseSettings settings, TimeProvider clock)
        : base(effects)
    {
        _clock = clock;
        Lease = new Lease(settings, clock, this);
        Lease.Follow(View.Snapshot!);
    }

    /// <summary>Raised under the lease's lock, so a handler must neither block nor call the lease.</summary>
    public event Action<LeaseStatus>? StatusChanged;

    public Lease Lease { get; }

    /// <summary>A member that has left has cancelled its run. If that ends in time, the successor need not wait for the settle time.</summary>
    public override bool HasUnfinishedWork => View.Phase == MemberPhase.Left && Lease.IsUnreleased;

    bool ILeaseEffects.HasJoined => !Member.View.IsJoining;

    bool ILeaseEffects.MayBeUnheard => Member.View.Reach.HasFlag(Reach.MayBeUnheard);

    public override void Changed(IReadOnlyCollection<NodeIdentity> members) => Lease.Follow(View.Snapshot!);

    public override void Tick() => Lease.Step();

    public override void Finish(Ending ending) => Lease.Follow(View.Snapshot!);

    public override void Received(SwimMessage message)
    {
        var request = LeaseJson.Read(message.Payload.Span, LeaseJson.Default.LeaseRequest);

        if (
            message.Kind == SwimMessageKind.Call
            && request is not null
            && Lease.Answer(message.Sender, request) is { } reply
        )
        {
            message.Reply(reply, LeaseJson.Default.LeaseReply);
        }
        else
        {
            message.Fail("This is no request about a lease.");
        }
    }

    void ILeaseEffects.Send(
        NodeIdentity to,
        LeaseRequest request,
        TimeSpan timeout,
        Action<LeaseReply?> ended
    ) =>
        Effects.Call(
            to,
            JsonSerializer.SerializeToUtf8Bytes(request, LeaseJson.Default.LeaseRequest),
            timeout,
            end =>
                ended(
                    end.Reply is { } reply ? LeaseJson.Read(reply.Span, LeaseJson.Default.LeaseReply) : null
                )
        );

    PeerState ILeaseEffects.StateOf(NodeIdentity process) => Member.StateOf(process);

    void ILeaseEffects.StepAfter(TimeSpan wait)
    {
        var askedAt = _clock.GetTimestamp();
        Effects.Post(() => DueAt = Now.Ticks + (wait - _clock.GetElapsedTime(askedAt)).Ticks);
    }

    void ILeaseEffects.Changed(LeaseStatus status)
    {
        StatusChanged?.Invoke(status);

        // The driver asks for unfinished work only after a turn.
        Effects.Post(static () => { });
    }
}
