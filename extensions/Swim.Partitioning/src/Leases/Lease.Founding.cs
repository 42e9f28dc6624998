namespace Swim.Partitioning;

/// <content>R22.5: a member makes a new electorate, because there is none, none of its voters can hold the lease, or no quorum answers.</content>
internal sealed partial class Lease
{
    // The members of the job that this one has seen while it knew no electorate that can still form a quorum.
    private readonly HashSet<NodeIdentity> _seen = [];

    // The members that were active during that time and have not yet said whether they have the job.
    private readonly HashSet<NodeIdentity> _strangers = [];
    private long? _oldestSince;
    private long _blockedAt = long.MinValue / 2;
    private long _newsAt;
    private bool _isHurried;

    /// <summary>Raised when this member continues without a quorum, with the number of members that it has left.</summary>
    public event Action<int>? WentOnAlone;

    private bool NeedsFirstElectorate => _electorate?.Members().All(IsGone) != false;

    /// <summary>
    /// Whether a holder may be running that does not hear this member. A holder that receives no packets still sends probes. So it becomes
    /// active here, never sends its metadata, and is then declared Down, which leaves this member alone.
    /// </summary>
    private bool MayBeUnheard =>
        effects.MayBeUnheard || (_strangers.Count > 0 && Members.Snapshot.Members.Count == 0);

    private bool IsAbandoned =>
        _electorate?.Voters.Members.All(voter => IsGone(voter) || HasNoJob(voter)) == true;

    /// <summary>Returns the voters for a claim that founds an electorate, or null if this member may not found one.</summary>
    private Founding? FoundingAfter(Round poll)
    {
        var mayGoAlone = MayGoAlone(poll);
        var granting = poll.Asked.FindAll(poll.HasGranted);
        var willing = new Voters(
            [.. granting.Where(one => one == Self || !HasNoJob(one)).Take(Voters.Max)],
            Self
        );

        if (NeedsFirstElectorate && MayBegin(poll))
        {
            return new Founding(FirstVoters(), FirstVoters() with { Tiebreaker = null }, IsAlone: false);
        }

        // The old voters must learn of the change, or they could elect a second holder when they have the job again.
        var allAgree = Members
            .Active.Take(Voters.Max)
            .Concat(VotersOtherThanSelf())
            .All(one => IsGone(one) || poll.HasGranted(one));

        if (!NeedsFirstElectorate && IsAbandoned && allAgree && _oldestSince is not null)
        {
            var old = _electorate!.Voters;
            return new Founding(
                willing,
                old.Members.All(IsGone) ? willing with { Tiebreaker = null } : old,
                IsAlone: false
            );
        }

        if (LacksOnlyRemoved(poll))
        {
            return new Founding(
                willing,
                willing with
                {
                    Tiebreaker = null,
                },
                IsAlone: false,
                NamesOfRemoved(poll)
            );
        }

        return mayGoAlone ? new Founding(willing, willing with { Tiebreaker = null }, IsAlone: true) : null;
    }

    private bool HasNoJob(NodeIdentity member) =>
        _stopping.Contains(member) || (Members.IsActive(member) && !Members.Active.Contains(member));

    private void HurryFounding()
    {
        if (!_isHurried && NeedsFirstElectorate)
        {
            _isHurried = true;
            _pollAt = Math.Min(_pollAt, _now);
        }
    }

    private void NoteMembers()
    {
        if (NeedsFirstElectorate)
        {
            _seen.UnionWith(Members.Active.Take(Voters.Max));
            _seen.RemoveWhere(member =>
                IsGone(member) || (Members.IsActive(member) && !Members.Active.Contains(member))
            );
            _strangers.UnionWith(Members.Strangers.Take(Voters.Max));
            _strangers.RemoveWhere(member => IsGone(member) || !Members.LacksMetadata(member));
        }
        else
        {
            _seen.Clear();
            _strangers.Clear();
            _isHurried = false;
        }

        var isOldest = Members.Active.Find(member => member == Self || !_stopping.Contains(member)) == Self;
        _oldestSince = isOldest ? _oldestSince ?? _now : null;
    }

    private Voters FirstVoters() =>
        new([.. _seen.Except(_stopping).Prepend(Self).Distinct().Take(Voters.Max)], Self);

    /// <summary>R22.5: whether this member may make the first electorate.</summary>
    private bool MayBegin(Round poll)
    {
        var isSettled = _now - _oldestSince >= SettleTicks();
        var voters = FirstVoters();

        // Half is not enough, because a silent member may be older, and make itself the tiebreaker.
        var granting = voters.Members.Count(poll.HasGranted);
        var hasQuorum = 2 * granting > voters.Members.Length;
        return isSettled
            && hasQuorum
            && !MayBeUnheard
            && Members.Active.Take(Voters.Max).All(poll.HasGranted);
    }

    /// <summary>R22.5: how long this member must have been the oldest before it makes the first electorate.</summary>
    private long SettleTicks()
    {
        // A member that has just talked to the last voters knows the cluster.
        if (_electorate is not null && _now - _newsAt < PauseTime)
        {
            return 0;
        }

        // An older member whose metadata is late may hold the lease, so even a request for a run must wait beside it.
        var factor = (Members.HasOlderStranger, _isHurried) switch
        {
            (true, false) => 3,
            (false, true) => 0,
            _ => 1,
        };
        return factor * settings.SettleTime.Ticks;
    }

    /// <summary>R22.5: whether this member has waited long enough for a quorum, and no member that it cannot ask may be the holder.</summary>
    private bool MayGoAlone(Round poll)
    {
        var older = Members.Active.TakeWhile(member => member != Self);
        var lastHolder = Members.Active.Where(member => member == _electorate?.Voters.Tiebreaker);

        if (older.Concat(lastHolder).Any(member => poll.Replies.GetValueOrDefault(member) is null))
        {
            _blockedAt = _now;
        }

        // A refusal says that a holder is still being heard.
        if (poll.Replies.Any(one => one.Value is { IsGranted: false } && !IsGone(one.Key)))
        {
            _waitingSince = _now;
        }

        // The last renewal may have come a little before the fault began.
        var wait = settings.MaxPartitionTime + TimeSpan.FromTicks(2 * RenewalPeriod);

        // A member that has heard a holder has polled only since its promise ended.
        var polling = _heard is null ? wait : wait - settings.PromiseTime;
        return settings.MaxPartitionTime != Timeout.InfiniteTimeSpan
            && _now - _waitingSince >= Math.Max(polling.Ticks, settings.SettleTime.Ticks)
            && _now - _blockedAt >= settings.SettleTime.Ticks
            && poll.Replies.All(one => one.Value is not { } reply || IsGone(one.Key) || HasWaited(reply));

        bool HasWaited(LeaseReply reply) => reply.IsGranted && !(reply.SinceHolder < wait);
    }

    /// <summary>A new electorate. It begins as a joint change, so that its founder is no quorum before the others know it.</summary>
    /// <param name="Voters">Its voters.</param>
    /// <param name="Previous">The list that it changes.</param>
    /// <param name="IsAlone">Whether it leaves out members that may still be running.</param>
    /// <param name="Removed">The names of the removed members that it leaves out (R22.8); null if there are none.</param>
    private sealed record Founding(Voters Voters, Voters Previous, bool IsAlone, string? Removed = null);
}
