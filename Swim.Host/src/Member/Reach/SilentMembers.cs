using System.Collections.Immutable;

namespace Swim.Host;

/// <summary>
/// R22.5: remembers the silent members, which were active and are now Down without having left, and since when each is silent. A lease that begins later must
/// count those members, because they may be running behind a partition.
/// </summary>
internal sealed class SilentMembers(HostedMember member) : Feature
{
    // The least interval between two checks of one member's port. A check that gets no answer takes about half as long.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<NodeIdentity, long> _nextChecks = [];
    private volatile ImmutableDictionary<NodeIdentity, MemberSilence> _all = [];

    /// <summary>The silent members. Any thread may read the dictionary, because a change replaces it.</summary>
    public IReadOnlyDictionary<NodeIdentity, MemberSilence> All => _all;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred is { Kind: SwimEventKind.MemberDown, HasAfter: true, After.HasLeft: false })
        {
            var silence = new MemberSilence(member.Options.TimeProvider.GetTimestamp(), IsPortClosed: false);
            _all = _all.SetItem(occurred.Identity, silence);
        }
        else if (occurred.HasBefore && _all.ContainsKey(occurred.Before.Identity))
        {
            ForgetUnlessSilent(occurred.Before.Identity, snapshot);
        }
    }

    /// <summary>
    /// Asks the machine of a silent member whether the member's port is closed. This is needed because R20.11 examines only a process with which a message
    /// channel was open, and a member that has had no job yet may have no channel.
    /// </summary>
    public void CheckPort(NodeIdentity process)
    {
        if (
            _all.GetValueOrDefault(process) is not { IsPortClosed: false } silence
            || member.Clock.Now < _nextChecks.GetValueOrDefault(process)
            || !member.Paths.TrustsClosedPort(process, wasConnected: false)
        )
        {
            return;
        }

        _nextChecks[process] = member.Clock.After(CheckInterval);
        member.Paths.CheckPort(process, Checked);

        void Checked(PortVerdict port)
        {
            if (port == PortVerdict.Closed && _all.GetValueOrDefault(process) == silence)
            {
                _all = _all.SetItem(process, silence with { IsPortClosed = true });
                member.Notice(new Finding.ReachChanged());
            }
        }
    }

    /// <summary>Forgets a process that is no longer silent. A member that an operator has removed is kept, because a removal can be refuted.</summary>
    private void ForgetUnlessSilent(NodeIdentity process, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (snapshot.StandingOf(process) is not (Standing.Silent or Standing.Removed))
        {
            _all = _all.Remove(process);
            _nextChecks.Remove(process);
        }
    }
}
