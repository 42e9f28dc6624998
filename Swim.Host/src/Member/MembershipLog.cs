namespace Swim.Host;

/// <summary>
/// Logs the events of membership. The name of a newcomer arrives a moment after the news that it is up, so that entry waits for the
/// name: at most two probe periods, and not beyond the next event about the newcomer. A member without a name logs at once, because
/// its cluster most likely has no names.
/// </summary>
internal sealed class MembershipLog(HostedMember member) : Feature
{
    private const int WaitPeriods = 2;

    // The entries that wait for a name. The key is the address, so there is at most one entry for each member.
    private readonly Dictionary<NodeIdentity, (SwimEvent<NodeIdentity> Event, long Until)> _waiting = [];

    // Whether the latest member that went down had left.
    private bool _hasLastLeft;
    private int _refutations;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        _hasLastLeft =
            occurred.Kind == SwimEventKind.MemberDown ? occurred.Cause == ChangeCause.Leave : _hasLastLeft;

        // Each deployment of one or two instances leaves a member alone, which is no reason for a warning.
        if (occurred.Kind == SwimEventKind.Idle && _hasLastLeft)
        {
            return;
        }

        // A process with little processor time answers late while it compiles its code, so one suspicion during its start is normal.
        if (
            occurred.Kind == SwimEventKind.SelfRefuted
            && ++_refutations == 1
            && member.Clock.Now < Permit.NormalWait.Ticks
        )
        {
            Log.SelfRefutedAtStart(member.Logger, occurred.Identity);
            return;
        }

        if (_waiting.Count > 0 && occurred.Kind != SwimEventKind.MemberUpdated)
        {
            Release(AddressOf(occurred.Identity));
        }

        if (
            occurred.Kind is SwimEventKind.MemberUp or SwimEventKind.MemberRenamed
            && member.Options.Name is not null
            && !snapshot.TryGetMetadata(occurred.Identity, out _)
        )
        {
            var until = member.Clock.After(WaitPeriods * member.Options.Config.ProbePeriod);
            _waiting[AddressOf(occurred.Identity)] = (occurred, until);
            DueAt = Math.Min(DueAt, until);
        }
        else
        {
            Log.Occurred(member.Logger, occurred);
        }
    }

    public override void Tick()
    {
        foreach (var (address, (_, until)) in _waiting)
        {
            if (until <= member.Clock.Now)
            {
                Release(address);
            }
            else
            {
                DueAt = Math.Min(DueAt, until);
            }
        }

        // A join can make the table as large as the cluster, so its memory is freed once it is empty.
        if (_waiting.Count == 0)
        {
            _waiting.TrimExcess();
        }
    }

    public override void Stop()
    {
        foreach (var address in _waiting.Keys)
        {
            Release(address);
        }
    }

    private static NodeIdentity AddressOf(NodeIdentity member) => NodeIdentity.Unknown(member.EndPoint);

    private void Release(NodeIdentity address)
    {
        if (_waiting.Remove(address, out var waiting))
        {
            Log.Occurred(member.Logger, waiting.Event);
        }
    }
}
