using System.Net;

namespace Swim.Host;

/// <summary>
/// Finds out what is wrong from what the member learns anyway. It keeps the evidence, from which <see cref="SwimExplanation"/> tells
/// what happened, and gives a hint where the same reasoning shows a trouble that lasts. No decision reads the evidence or the hints.
/// </summary>
internal sealed class Diagnosis : Feature
{
    // Clocks are corrected by less than that all the time.
    private const double ClockToleranceSeconds = 5;

    // Linux has the lowest of the usual systems.
    private const int FirstEphemeralPort = 32768;

    // The most members that are asked at once why they are Down.
    private const int MaxDials = 32;

    // So long after this member first knew another one, it has heard of its earlier generation.
    private static readonly TimeSpan Arrival = TimeSpan.FromMinutes(1);

    private readonly HostedMember _member;
    private readonly LengthHints _lengths;

    // When it first knew another member, and the generation that it came to until shortly after that.
    private long? _arrivedAt;
    private ulong _generation;
    private long _expectsOthersUntil = long.MinValue;
    private int _dials;

    public Diagnosis(HostedMember member, SeedReach seeds)
    {
        _member = member;
        Hints = new HintBoard(member);
        Evidence = new EvidenceLog(member.Clock, Judge);
        Joining = new JoinHints(member, Hints, seeds);
        _lengths = new LengthHints(Hints, member.Telemetry.RecentProbes);
    }

    public HintBoard Hints { get; }
    public EvidenceLog Evidence { get; }
    public JoinHints Joining { get; }

    private NodeIdentity Self => _member.Identity;

    /// <summary>Whether this member seems to be the first instance, and the others may still be starting.</summary>
    private bool MayBeFirst =>
        _member.Clock.Now < _expectsOthersUntil
        || (_member.Life.Now.Stage == LifeStage.Seeking && _member.Seeds.HaveAllReturned);

    public override void Noticed(Finding finding)
    {
        switch (finding)
        {
            case Finding.SeedsAsked asked:
                LookAtClock();
                Joining.Asked(asked.Round, expectsOthers: _arrivedAt is null && MayBeFirst);
                break;
            case Finding.SeedAnswered answer when _member.Snapshot.Members.Count == 0:
                Joining.Answered(answer);
                break;
            case Finding.NoSeedRuns:
                _expectsOthersUntil = _member.Clock.After(_member.Options.SeedWarningDelay);
                break;
            case Finding.Displaced:
                Hints.Add(Trouble.AddressConflict(Self.EndPoint));
                break;
            case Finding.Problem problem:
                Hints.Set(problem.Kind, problem.Subject, problem.Text);
                break;
            case Finding.Warning warning:
                Hints.Add(warning.Kind, warning.Text);
                break;
            case Finding.Notice { Source.Port: not 0 } notice:
                Joining.HandleNotice(notice.Content, notice.Source);
                break;
            // Seeds and Down members are asked without end, and would fill the log.
            case Finding.SocketFault fault
                when _member.Snapshot.TryGetMember(fault.Member, out var record) && record.IsActive:
                Evidence.Note(fault.Kind, Self, record.Identity);

                if (fault.Kind == EvidenceKind.OwnSendFailure)
                {
                    Joining.HandleSendFailure(record.Identity);
                }

                break;
        }
    }

    public override void Arrived(NodeIdentity source, SwimError refusal)
    {
        var advice = refusal switch
        {
            SwimError.ForeignCluster =>
                "belongs to a cluster with another name. If it is meant to join, give it the same ClusterName",
            SwimError.NotEncrypted =>
                "is not encrypted. If its sender is meant to join, give it the keys of the cluster (KeysFile or Keys)",
            SwimError.UnknownKey =>
                "is encrypted with a key that this member does not have. If its sender is meant to join, give it the keys of the cluster (KeysFile or Keys)",
            SwimError.Forged => "is damaged, or its sender does not have the key that it names",
            _ => null,
        };

        if (advice is null || source.Port == 0)
        {
            return;
        }

        if (!Joining.HandleRefusal(source, refusal) && Hints.IsNews(SwimHintKind.Stranger, SenderAt(source)))
        {
            Hints.Add(SwimHintKind.Stranger, $"A packet from {source.EndPoint} {advice}.", SenderAt(source));
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (
            occurred is
            {
                Kind: SwimEventKind.MemberDown,
                Cause: ChangeCause.Gossip,
                HasAfter: true,
                After.HasLeft: false
            }
        )
        {
            DialDown(occurred.Identity);
        }

        switch (occurred.Kind)
        {
            case SwimEventKind.Active or SwimEventKind.Defunct:
                _arrivedAt ??= _member.Clock.Now;
                Joining.End();
                break;
            case SwimEventKind.AddressConflict:
                Hints.Add(Trouble.AddressConflict(Self.EndPoint));
                break;
            case SwimEventKind.LinkImpaired:
                var other = AddressOf(occurred.Identity);
                Hints.Add(Trouble.LostLink(other.EndPoint, Self.EndPoint), other);
                break;
            case SwimEventKind.LinkRestored or SwimEventKind.MemberDown:
                Hints.End(SwimHintKind.LostLink, AddressOf(occurred.Identity));
                break;
            // A process that has joined at the address of a stranger has the right keys and name.
            case SwimEventKind.MemberUp:
                Hints.End(SwimHintKind.Stranger, AddressOf(occurred.Identity));
                break;
            case SwimEventKind.MemberRenamed:
                Hints.End(SwimHintKind.Stranger, AddressOf(occurred.Identity));
                Hints.End(SwimHintKind.LostLink, AddressOf(occurred.Identity));
                break;
            case SwimEventKind.MemberRemoved:
                EndHintsAboutRemoved(occurred.Identity, snapshot);
                break;
        }
    }

    public override void Probed(in SwimProbe probe)
    {
        LookAtClock();
        _lengths.Probed(probe);
    }

    /// <summary>
    /// R14.13: connects once to a member that others have declared Down, because their news does not say why. The UDP port is not checked, because that would
    /// use up the ICMP errors that the judge needs.
    /// </summary>
    private void DialDown(NodeIdentity target)
    {
        if (_dials == MaxDials || !_member.Judge.DetectsCrashes || !_member.Networks.Allows(target))
        {
            return;
        }

        _dials++;
        _member.Judge.Ports.CheckTcp(new Signs(target), end =>
        {
            _dials--;

            if (end == DialEnd.Refused)
            {
                Evidence.Note(EvidenceKind.OwnConnectionRefused, Self, target);
            }
        });
    }

    /// <summary>R23.2: once all others have left or were removed, their silence is no sign that this member is cut off.</summary>
    private void EndHintsAboutRemoved(NodeIdentity removed, SwimSnapshot<NodeIdentity> snapshot)
    {
        Hints.End(SwimHintKind.WrongAddress, AddressOf(removed));

        if (OwnContact.AreAllSettled(snapshot))
        {
            EndIsolation();
            Joining.End();
        }
    }

    private void EndIsolation()
    {
        Hints.End(SwimHintKind.CutOff);
        Hints.End(SwimHintKind.OthersGone);
        Hints.End(SwimHintKind.Silence);
    }

    /// <summary>Gives or ends the hint that follows from a piece of evidence.</summary>
    private void Judge(SwimEvidence piece)
    {
        switch (piece.Kind)
        {
            case EvidenceKind.OwnContact:
                EndIsolation();
                break;
            case EvidenceKind.OwnIsolation:
                Hints.Add(new Isolation(piece, Evidence.Read()).Trouble);
                break;
            // After a split that is over, many speak at once, and all of them have answered before.
            case EvidenceKind.SpokeWhileDown
                when Evidence.Read() is var all
                    && all.Any(IsUnansweredProbe)
                    && Incident.Last(piece.Member.EndPoint, all) is { } incident
                    && Trouble.Of(incident) is { Cause: SwimCause.WrongAddress } trouble:
                Hints.Add(trouble, AddressOf(piece.Member));
                break;
        }

        bool IsUnansweredProbe(SwimEvidence other) =>
            other is { Kind: EvidenceKind.ProbeFailed, HasAnswered: false }
            && other.Member.HasSameAddress(piece.Member);
    }

    /// <summary>
    /// The identity of a member has the time of its start (R12.12), or a later one if it had to pass an earlier one that was still
    /// known (R13.5). Nothing tells when the clock is set, so this looks now and then. What this member had to pass later was
    /// no earlier generation of it: another process claimed its address, or a forger did.
    /// </summary>
    private void LookAtClock()
    {
        if (
            Self.Generation < _generation
            || _arrivedAt is not { } arrivedAt
            || _member.Clock.GetElapsedTime(arrivedAt) < Arrival
        )
        {
            _generation = Self.Generation;
        }

        var now = (_member.Clock.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds;
        var seconds = (long)Math.Floor((_generation - now) / 1e6);

        if (seconds <= ClockToleranceSeconds)
        {
            Hints.End(SwimHintKind.ClockBehind);
        }
        else
        {
            var sign =
                $"{Self.EndPoint} has a clock that is at least {seconds} s behind, or was ahead before: an earlier process at that address has a start time in the future";
            Hints.Add(Trouble.ClockBehind(sign));
        }
    }

    /// <summary>R16.13: requests for an alias come from ever new ports, which are one sender where members have a fixed port.</summary>
    private NodeIdentity SenderAt(NodeIdentity source) =>
        source.Port >= FirstEphemeralPort && Self.Port < FirstEphemeralPort
            ? NodeIdentity.Unknown(new IPEndPoint(source.EndPoint.Address, Self.Port))
            : source;

    private static NodeIdentity AddressOf(NodeIdentity member) => NodeIdentity.Unknown(member.EndPoint);
}
