using Swim.Core;

namespace Swim.Host;

/// <summary>
/// Decides whether other members may be running although this member hears none of them (R21.3, R22.5). The loop writes the state, and any thread may read
/// the properties.
/// </summary>
internal sealed class OwnContact(HostedMember member) : Feature, IEvidenceReader<NodeIdentity>
{
    // An answer counts for this many probes.
    private const int RecentProbes = 128;

    // The active members whose machines have refused a connection since the last packet, and those to which this machine could not send.
    private readonly HashSet<NodeIdentity> _refusing = [];
    private readonly HashSet<NodeIdentity> _unsent = [];
    private volatile Contact _contact;
    private volatile int _unansweredInRow = RecentProbes;

    private enum Contact
    {
        /// <summary>Another member answers, or this member has lost none.</summary>
        Present,

        /// <summary>No other member answers, and the others may still be running.</summary>
        Lost,

        /// <summary>No other member answers, and a machine has refused a connection, so the network works.</summary>
        OthersGone,
    }

    /// <summary>Also gets the evidence of each step, because an instance has only one reader.</summary>
    public required IEvidenceReader<NodeIdentity> NextReader { get; init; }

    /// <summary>Whether this member hears no other member, and their machines refuse its connections.</summary>
    public bool AreOthersGone => _contact == Contact.OthersGone;

    /// <summary>Whether this member hears no other member, although the others may be running.</summary>
    public bool IsLost => _contact == Contact.Lost;

    /// <summary>Whether another member has answered a recent probe.</summary>
    public bool HasAnsweredProbe => _unansweredInRow < RecentProbes;

    /// <summary>
    /// Whether other members may be running that do not hear this member: it has lost them all, or it knows of others and none has answered a probe. It is
    /// false if the options say not to wait for others, unless the member is strict.
    /// </summary>
    public bool MayBeUnheard =>
        member.Policy is { WaitsForSeeds: true } or { IsStrict: true }
        && (IsLost || (!HasAnsweredProbe && KnowsOfOthers));

    private bool KnowsOfOthers =>
        member.Snapshot is var now && (now.Members.Count > 0 || !now.UnconfirmedDowns.All(now.IsRemoved));

    /// <summary>R23.2: whether all other members have left or were removed, so that their silence is no sign of a fault.</summary>
    public static bool AreAllSettled(SwimSnapshot<NodeIdentity> snapshot) =>
        snapshot.Members.Count == 0
        && snapshot.MembershipState.All(other =>
            other.HasLeft
            || other.Identity.HasSameAddress(snapshot.Identity)
            || snapshot.IsRemoved(other.Identity)
        );

    public void Heard()
    {
        _refusing.Clear();
        _unsent.Clear();
        NextReader.Heard();
    }

    public void Showed(NodeIdentity self, IEnumerable<Evidence<NodeIdentity>> evidence)
    {
        foreach (var piece in evidence)
        {
            if (piece.Kind == EvidenceKind.OwnContact)
            {
                Become(Contact.Present);
            }
            else if (piece.Kind == EvidenceKind.OwnIsolation)
            {
                // A firewall of this machine that rejects packets refuses connections too. A witness is a member whose packets still arrive.
                var areGone = _refusing.Except(_unsent).Any() && piece.Witnesses.IsEmpty;
                Become(areGone ? Contact.OthersGone : Contact.Lost);
            }
        }

        NextReader.Showed(self, evidence);
    }

    public override void Probed(in SwimProbe probe) =>
        _unansweredInRow = probe.RoundTrip is null ? Math.Min(_unansweredInRow + 1, RecentProbes) : 0;

    public override void Noticed(Finding finding)
    {
        if (
            finding is Finding.SocketFault fault
            && member.Snapshot.TryGetMember(fault.Member, out var record)
            && record.IsActive
        )
        {
            (fault.Kind == EvidenceKind.OwnSendFailure ? _unsent : _refusing).Add(record.Identity);
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind == SwimEventKind.MemberRemoved && AreAllSettled(snapshot))
        {
            Become(Contact.Present);
        }
    }

    private void Become(Contact contact)
    {
        _contact = contact;
        member.Notice(new Finding.ReachChanged());
    }
}
