using Swim.Core;

namespace Swim.Host;

/// <summary>
/// Decides whether other members may be running although this member cannot reach them. Leases and caches act on the result (R21.3, R22.5). The loop writes
/// the state, and any thread may read the properties.
/// </summary>
internal sealed class MemberReach(HostedMember member) : Feature, IEvidenceReader<NodeIdentity>
{
    // The active members whose machines have refused a connection since the last packet, and those to which this machine could not send.
    private readonly HashSet<NodeIdentity> _refusing = [];
    private readonly HashSet<NodeIdentity> _unsent = [];
    private volatile Contact _contact;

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

    /// <summary>Whether this member hears no other member, or is not admitted, although others may be running.</summary>
    public bool MayBeCutOff => MaySeedsRun || _contact == Contact.Lost;

    /// <summary>R17.12: whether leases wait for admission. A value of <c>AloneAfter</c> frees them, unless the options say otherwise.</summary>
    public bool AwaitsAdmission =>
        MaySeedsRun
        && (
            member.Life.Now.Admission < Admission.Assumed
            || member.Options.StrictGuarantees
            || (member.Options.LeasesWaitForSeeds && member.Options.AloneAfter != TimeSpan.Zero)
        );

    /// <summary>
    /// Whether other members may be running that do not hear this member: it has lost them all, or it knows of others and none has answered a probe. It is
    /// false if the options say not to wait for others, unless the member is strict.
    /// </summary>
    public bool MayBeUnheard =>
        (member.Options.AloneAfter != TimeSpan.Zero || member.Options.StrictGuarantees)
        && (_contact == Contact.Lost || (member.Telemetry.LastAnsweredProbe is null && KnowsOfOthers));

    private bool MaySeedsRun =>
        member.Life.Now.Admission switch
        {
            Admission.Admitted => false,
            Admission.Assumed => !member.Seeds.WereAllClosed || member.Options.StrictGuarantees,
            _ => true,
        };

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
