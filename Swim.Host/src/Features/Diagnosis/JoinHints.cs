namespace Swim.Host;

/// <summary>Finds out why no seed lets this member in, as far as it can tell.</summary>
internal sealed class JoinHints(HostedMember member, HintBoard board, SeedReach reach)
{
    private const int PatientRounds = SeedStates.PatientRounds;

    private static readonly SwimHintKind[] Kinds =
    [
        SwimHintKind.NoAnswer,
        SwimHintKind.Refused,
        SwimHintKind.WrongAddress,
    ];

    private IReadOnlyList<NodeIdentity> _seeds = [];

    // Hears this member at another address than the one that it advertises.
    private NodeIdentity _seenFrom;

    // How often the seeds were asked, and how often they had been when this member was refused last.
    private int _rounds;
    private int _refusedAt = -PatientRounds;

    // Since when the member has had seeds to ask, and no answer.
    private long? _askingSince;

    // The last answer of a seed that advertises another address, and how often the seeds had been asked by then.
    private (Finding.SeedAnswered Content, int Round)? _answer;

    private NodeIdentity? _firstRefuser;
    private bool _hasSeveralRefusers;

    /// <summary>Says that this member begins a cluster, if it has no seeds. A member with seeds logs that when it founds one.</summary>
    public void Begin()
    {
        if (!member.Seeds.HasSources)
        {
            var advice = member.Options.IgnoresDatabaseSeeds
                ? "In Development, it uses the seeds and the witness in its database only if you set Bind."
                : "To join a cluster, set Seeds to the address of one of its members.";
            board.Set(
                SwimHintKind.NoSeeds,
                "",
                $"This member has no seeds to ask, so it begins a cluster of its own. Others can join it at {member.Identity.EndPoint}. {advice}"
            );
        }
    }

    /// <summary>This member knows no other, and asked these seeds.</summary>
    /// <param name="expectsOthers">Whether this member is the first instance, and the others may yet be starting.</param>
    public void Asked(SeedRound round, bool expectsOthers)
    {
        _seeds = round.Seeds;
        _rounds++;
        _askingSince = round.HasSeeds ? _askingSince ?? member.Clock.Now : null;

        if (
            _rounds - _refusedAt >= PatientRounds
            && WhyUnanswered(round.Unresolved, round.FailedProviders) is var (kind, text)
        )
        {
            // A provider has its own entry in the log, which knows whether its failure is normal.
            var lacksOnlyProvider = round is { Seeds: [], Unresolved: [] };
            var mayBeNormal =
                lacksOnlyProvider
                || (
                    (expectsOthers || MayAwaitStarts)
                    && kind == SwimHintKind.NoAnswer
                    && reach.OfAddress is null
                );
            Explain(kind, text, mayBeNormal);
        }
        else if (!round.HasSeeds)
        {
            board.End(SwimHintKind.NoAnswer);
        }
    }

    /// <summary>R16.13: a request has reached a member, whose own address may be out of reach. That says more than a request that has come back.</summary>
    public void Answered(Finding.SeedAnswered answer)
    {
        var isNews =
            answer.Member == member.Identity
                ? (RecentAnswer ?? answer).Member == member.Identity
                : answer.Seed is not null || !IsSeed(answer.Member);

        if (isNews)
        {
            _answer = (answer, _rounds);
        }
    }

    /// <summary>The system has refused to send to an active member. A member on loopback can have joined through a member of its own machine.</summary>
    public void HandleSendFailure(NodeIdentity other)
    {
        if (reach.IsBeyondLoopback(other))
        {
            board.Add(
                SwimHintKind.WrongAddress,
                $"The member {other.EndPoint} is out of reach, and {reach.LoopbackAdvice}"
            );
        }
    }

    /// <summary>Whether this member waits for an answer from there.</summary>
    public bool IsSeed(NodeIdentity source) => _seeds.Any(seed => seed.HasSameAddress(source));

    /// <summary>This member has refused a packet. Returns whether it may be in the wrong itself, so that the sender is no stranger.</summary>
    public bool HandleRefusal(NodeIdentity source, SwimError refusal)
    {
        if (!IsSeed(source))
        {
            return false;
        }

        if (refusal != SwimError.ForeignCluster)
        {
            // The seed refuses this member in turn, and its notice names both keys.
            return !member.Life.Now.HasEndedSearch
                && (refusal is SwimError.NotEncrypted or SwimError.UnknownKey);
        }

        if (IsFaultOf(source))
        {
            NoteAnswer();
            return false;
        }

        Refused(
            $"The seed {source.EndPoint} belongs to a cluster with another name, and refuses this member. Set ClusterName to the name of that cluster, or correct the seeds."
        );
        return true;
    }

    /// <summary>Another member says something of a packet of this one, as anyone can.</summary>
    public void HandleNotice(PacketNotice notice, NodeIdentity source)
    {
        if (notice.Reason is SwimError.NotEncrypted or SwimError.UnknownKey && IsFaultOf(source))
        {
            board.Add(
                SwimHintKind.Stranger,
                $"{source.EndPoint} refuses the packets of this member, because it has other keys than the cluster. Give that process the keys of the cluster (KeysFile or Keys).",
                source
            );

            if (IsSeed(source))
            {
                NoteAnswer();
            }
        }
        else if (notice.Reason == SwimError.NotEncrypted)
        {
            Refused(
                $"{source.EndPoint} refuses the packets of this member, which are not encrypted. Give this member the keys of the cluster (KeysFile or Keys)."
            );
        }
        else if (notice.Reason == SwimError.UnknownKey)
        {
            var advice =
                notice.Used == 0
                    ? "it has no keys. Start this member without keys, or give that one the same"
                    : $"it uses {notice.Used:x8}. Copy the keys of a member";
            Refused(
                $"{source.EndPoint} refuses the packets of this member, because it does not have their key {notice.Refused:x8}; {advice} (KeysFile or Keys)."
            );
        }
        else if (_rounds > 0 && _seenFrom.Port == 0)
        {
            _seenFrom = source;
        }
    }

    /// <summary>This member knows another one, or takes no part any more.</summary>
    public void End()
    {
        _answer = null;
        board.Set(SwimHintKind.NoSeeds, "", null);
        _seeds = [];
        _askingSince = null;
        _seenFrom = default;
        _firstRefuser = null;
        _hasSeveralRefusers = false;
        _rounds = 0;
        _refusedAt = -PatientRounds;
        Array.ForEach(Kinds, kind => board.End(kind));
    }

    /// <summary>
    /// A member that has joined or founded a cluster had the right keys and name. They count as wrong only if it has lost all others and several refuse them, as after
    /// a change of keys that it has missed.
    /// </summary>
    private bool IsFaultOf(NodeIdentity refuser)
    {
        _firstRefuser ??= refuser;
        _hasSeveralRefusers |= !refuser.HasSameAddress(_firstRefuser.Value);
        return (member.Life.Now.HasEndedSearch || IsFounder)
            && (member.Snapshot.Members.Count > 0 || !_hasSeveralRefusers);
    }

    /// <summary>A refusal is an answer, so no firewall is to blame.</summary>
    private void NoteAnswer()
    {
        _refusedAt = _rounds;
        board.End(SwimHintKind.NoAnswer);
    }

    private void Refused(string text)
    {
        NoteAnswer();
        Explain(SwimHintKind.Refused, text);
    }

    /// <summary>Gives a hint in the place of those that knew less.</summary>
    private void Explain(SwimHintKind kind, string text, bool mayBeNormal = false)
    {
        if (board.IsNews(kind))
        {
            foreach (var other in Kinds.Where(other => other != kind))
            {
                board.End(other);
            }

            board.Add(kind, text, mayBeNormal: mayBeNormal);
        }
    }

    /// <summary>Null while it is too early to tell.</summary>
    private (SwimHintKind, string)? WhyUnanswered(string[] unresolved, string[] failedProviders)
    {
        var hasWaited = _rounds >= PatientRounds;

        return _seeds switch
        {
            [] when hasWaited && unresolved.Length > 0 => NoAnswer(
                $"No seed can be asked, because these names cannot be resolved: {string.Join(", ", unresolved.Take(5))}. Correct Seeds, or the name server."
            ),
            [] when hasWaited && failedProviders.Length > 0 => NoAnswer(
                $"No seed can be asked, because {failedProviders[0]} gives none. Log entry 24 or 110 has the reason."
            ),
            [] => null,
            _ when reach.WhyOutOfReach(_seeds) is { } text => NoAnswer(text),
            _ when !hasWaited => null,
            _ when RecentAnswer is { } answer && reach.IsBeyondLoopback(answer.Member) => NoAnswer(
                $"A seed advertises {answer.Member.EndPoint}, and {reach.LoopbackAdvice}"
            ),
            _ when RecentAnswer is { } answer && answer.Member != member.Identity => NoAnswer(
                $"A seed ({answer.Seed?.EndPoint.ToString() ?? SeedNames}) answers, but this member cannot reach it at {answer.Member.EndPoint}, which it advertises. Set Advertise at that seed to an address that all members reach, or open the way to that address."
            ),
            _ when _seenFrom.Port != 0 => (
                SwimHintKind.WrongAddress,
                reach.ContainerAdvice is { } advice
                    ? $"{Unheard}. {advice}"
                    : Trouble.WrongAddress(Unheard).Text
            ),
            _ when RecentAnswer is { } own && member.Seeds.HaveAllReturned => NoAnswer(
                $"The seed {own.Seed?.EndPoint} leads back to this member, and no other member has answered ({SeedNames}). If others run, check that this member has their ClusterName and keys, and that they reach it at {member.Identity.EndPoint}."
            ),
            _ => NoAnswer(
                $"No seed answers ({SeedNames}). Does a member run there, do firewalls let UDP through in both directions, and does it reach this member at {member.Identity.EndPoint}? {reach.ContainerAdvice ?? "If it does not, set Advertise."}"
            ),
        };

        static (SwimHintKind, string) NoAnswer(string text) => (SwimHintKind.NoAnswer, text);
    }

    /// <summary>
    /// Whether the silent seeds may only be starting. An instance is listed before it answers, and the row of a crashed instance soon expires. So a founder, and
    /// a member with a table of seeds, wait before they warn.
    /// </summary>
    private bool MayAwaitStarts =>
        member.Clock.Now - _askingSince < Permit.NormalWait.Ticks
        && (IsFounder || member.Seeds.Lookups.HasTable);

    /// <summary>Whether this member has founded its cluster, and no other member has joined yet.</summary>
    private bool IsFounder =>
        member.Life.Now is { Admission: Admission.Admitted, HasEndedSearch: false }
        && member.Seeds.HasSources;

    private Finding.SeedAnswered? RecentAnswer =>
        _rounds - _answer?.Round < PatientRounds ? _answer?.Content : null;

    private string SeedNames => SeedReach.NamesOf(_seeds);

    private string Unheard =>
        $"{_seenFrom.EndPoint} hears this member, but no answer reaches it at the address {member.Identity.EndPoint}";
}
