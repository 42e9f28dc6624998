namespace Swim.Host;

/// <summary>
/// R13.5: reports an address conflict if this member has to renew its identity again and again. The core reports only renewals in quick succession. Two
/// processes that reach the cluster only now and then, as behind one ingress, displace each other more slowly.
/// </summary>
internal sealed class Displacements(HostedMember member) : Feature
{
    // The number of renewals within Window that means a conflict. A start with a clock that is behind can take a renewal or two.
    private const int ConflictCount = 4;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Queue<long> _renewedAt = [];
    private long _quietUntil;
    private bool _wasDefunct;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        switch (occurred.Kind)
        {
            case SwimEventKind.AddressConflict:
                _quietUntil = member.Clock.After(Window);
                break;
            case SwimEventKind.Defunct:
                _wasDefunct = true;
                break;
            // The application has asked for this renewal.
            case SwimEventKind.Rejoined when _wasDefunct:
                _wasDefunct = false;
                break;
            // With DownIsFinal, renewals are not counted, because each false suspicion causes a renewal too.
            case SwimEventKind.Rejoined when !member.Options.Config.DownIsFinal:
                CountRenewal();
                break;
        }
    }

    public override void Tick()
    {
        // A renewal takes the generation just above that of the rival process (R13.5), so the rival's identity can be derived.
        var own = member.Identity;
        Log.AddressConflict(member.Logger, own, new NodeIdentity(own.EndPoint, own.Generation - 1));
        member.Notice(new Finding.Displaced());
    }

    private void CountRenewal()
    {
        _renewedAt.Enqueue(member.Clock.Now);

        if (
            _renewedAt.Count == ConflictCount
            && member.Clock.GetElapsedTime(_renewedAt.Dequeue()) < Window
            && member.Clock.Now >= _quietUntil
        )
        {
            _quietUntil = member.Clock.After(Window);
            DueAt = 0;
        }
    }
}
