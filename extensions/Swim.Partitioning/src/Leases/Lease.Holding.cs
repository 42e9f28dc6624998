using Swim.Host;

namespace Swim.Partitioning;

/// <content>The holder renews its lease, keeps the electorate up to date, and releases the lease (R22.1, R22.3, R22.4).</content>
internal sealed partial class Lease
{
    private const long RenewalPeriod = Second;

    private Holding? _holding;

    // The lease that has ended here, and is released when its run has.
    private Holding? _unreleased;
    private int _openReleases;
    private string? _lossReason;

    // A voter that has been silent for this long is removed, so that later losses need not be survived without it.
    private long WriteOffTime => Math.Max(120 * Second, settings.MaxPartitionTime.Ticks);

    private void BeginHolding(long number, long claimedAt, Founding? founding)
    {
        _electorate = founding is null
            ? _electorate! with
            {
                Number = number,
                Change = 0,
            }
            : new Electorate(number, 0, founding.Voters, founding.Previous);
        _holding = new Holding(number, _now) { Until = claimedAt + settings.LeaseTime.Ticks };
        _unreleased = null;
        _lossReason = null;
    }

    private void Hold()
    {
        if (_holding is not { } holding)
        {
            return;
        }

        // A member without any other voter cannot lose the lease to one, however long it is paused.
        if (HolderNow >= holding.Until && VotersOtherThanSelf().Any())
        {
            Lose("too few members have answered this one within LeaseTime");
            return;
        }

        // R22.9: behind a firewall that rejects packets, this member looks ended to the others, who then do not wait for its lease.
        if (
            holding.Peers.Values.Any(peer => peer.IsRejected) && !HasQuorum(holding, peer => !peer.IsRejected)
        )
        {
            Lose("the machines of the other members reject its packets");
            return;
        }

        holding.IsYielding |= !IsCandidate || holding.Successor is not null;

        if (holding.IsYielding && _runs == 0)
        {
            Lose(
                holding.Successor is null ? "this member no longer runs it" : "it has failed here repeatedly"
            );
            return;
        }

        // This member answers itself at once, so a change that needs no other voter is complete within this call.
        do
        {
            Renew(holding);
        } while (TryChangeElectorate(holding));

        WakeAt(holding.RenewalAt);
        WakeAt(holding.Until - _slept);
    }

    private void Lose(string reason)
    {
        if (_holding is not null)
        {
            _unreleased = _holding;
            _holding = null;
            _lossReason = reason;
        }
    }

    private void Renew(Holding holding)
    {
        if (_now >= holding.RenewalAt)
        {
            holding.RenewalAt = _now + RenewalPeriod;
            holding.Round++;
        }

        var content = new Renewal(holding.Round, _electorate!, _progress);
        var addressees = Addressees();

        foreach (var member in addressees)
        {
            holding.Peers.TryAdd(member, new Peer());
            var peer = holding.Peers[member];

            if (!peer.IsAsked && peer.Sent != content)
            {
                Renew(holding, member, peer, content);
            }
        }

        foreach (var member in holding.Peers.Keys.Except(addressees).ToList())
        {
            holding.Peers.Remove(member);
        }
    }

    private void Renew(Holding holding, NodeIdentity member, Peer peer, Renewal content)
    {
        var sentAt = HolderNow;
        peer.IsAsked = true;
        peer.Sent = content;
        Send(member, LeaseRequestKind.Renew, holding.Number, Answered);

        void Answered(LeaseReply? reply)
        {
            peer.IsAsked = false;
            peer.IsRejected = reply is null && effects.StateOf(member).Fate == Fate.Rejected;

            if (reply is { IsGranted: true } && _holding == holding)
            {
                peer.Granted = content;
                peer.GrantedAt = _now;
                peer.GrantedUntil = sentAt + settings.LeaseTime.Ticks;

                if (HasQuorum(holding, other => other.GrantedUntil >= peer.GrantedUntil))
                {
                    holding.Until = Math.Max(holding.Until, peer.GrantedUntil);
                }
            }
        }
    }

    private bool HasQuorum(Holding holding, Func<Peer, bool> hasGranted)
    {
        return IsWon(_electorate!.Voters) && (_electorate.Previous is null || IsWon(_electorate.Previous));

        bool HasGranted(NodeIdentity member) =>
            holding.Peers.TryGetValue(member, out var peer) && hasGranted(peer);

        // A voter that is alone on a list cannot tell that a holder is missing from it, so such a holder needs all of them.
        bool IsWon(Voters voters) =>
            voters.Members.Contains(Self)
                ? voters.HasQuorum(HasGranted, member => !IsGone(member))
                : voters.Members.All(member => IsGone(member) || HasGranted(member));
    }

    private bool HasQuorumForProgress(Holding holding) =>
        HasQuorum(holding, peer => peer.Granted is { } granted && granted.Progress == _progress);

    /// <summary>R22.3: takes the next step of a change, once a quorum has the last one.</summary>
    private bool TryChangeElectorate(Holding holding)
    {
        var present = _electorate!;

        if (holding.IsYielding || !HasQuorum(holding, peer => peer.Granted?.Electorate == present))
        {
            return false;
        }

        if (present.Previous is not null)
        {
            // A voter that knew only the old list would be a quorum by itself once all others on that list are gone.
            var isKnown = present.Previous.Members.All(voter =>
                IsGone(voter)
                || IsSilent(holding, voter)
                || holding.Peers.GetValueOrDefault(voter)?.Granted?.Electorate == present
            );
            _electorate = isKnown ? present with { Change = present.Change + 1, Previous = null } : present;
            return isKnown;
        }

        var staying = present.Voters.Members.Where(member => Stays(holding, member));
        var joining = Members.Active.Where(member => IsFit(holding, member));
        var wanted = new Voters([.. staying.Prepend(Self).Union(joining).Take(Voters.Max)], Self);

        if (wanted.IsSameAs(present.Voters))
        {
            return false;
        }

        _electorate = new Electorate(holding.Number, present.Change + 1, wanted, present.Voters);
        return true;
    }

    private bool Stays(Holding holding, NodeIdentity voter) =>
        !IsGone(voter) && !HasNoJob(voter) && !IsSilent(holding, voter);

    private bool IsSilent(Holding holding, NodeIdentity voter) =>
        _now - (holding.Peers.GetValueOrDefault(voter)?.GrantedAt ?? holding.Since)
        >= (Members.Snapshot.IsRemoved(voter) ? settings.PromiseTime.Ticks : WriteOffTime);

    private bool CanTakeOver(Holding holding, NodeIdentity member) =>
        IsFit(holding, member) && _electorate!.Voters.Members.Contains(member);

    private bool IsFit(Holding holding, NodeIdentity member) =>
        member != Self
        && !IsGone(member)
        && !_stopping.Contains(member)
        && _now - holding.Peers.GetValueOrDefault(member)?.GrantedAt < 3 * RenewalPeriod;

    private NodeIdentity? NextByAge(Holding holding)
    {
        var own = Members.Active.IndexOf(Self);
        var others = Members.Active.Skip(own + 1).Concat(Members.Active.Take(own));
        return others.Where(member => CanTakeOver(holding, member)).Cast<NodeIdentity?>().FirstOrDefault();
    }

    private NodeIdentity? Youngest(Holding holding) =>
        Members.Active.Where(member => CanTakeOver(holding, member)).Cast<NodeIdentity?>().LastOrDefault();

    private void ReleaseIfDone()
    {
        if (_unreleased is { } ended && _runs == 0)
        {
            _unreleased = null;
            _released = Math.Max(_released, ended.Number);
            Release(ended.Number, ended.Successor ?? (ended.IsYielding ? Youngest(ended) : null));
        }
    }

    /// <summary>Only the answers of members that can be reached are waited for, so that a silent one does not hold up a stop.</summary>
    private void Release(long number, NodeIdentity? successor)
    {
        foreach (var member in Addressees())
        {
            var weight = successor is null || member == successor ? 1 : 0;
            _openReleases += weight;
            Send(member, LeaseRequestKind.Release, number, _ => _openReleases -= weight, successor);
        }
    }

    /// <summary>What a renewal carries. A member gets another as soon as any of it has changed.</summary>
    private sealed record Renewal(long Round, Electorate Electorate, JobProgress? Progress);

    private sealed class Holding(long number, long since)
    {
        public long Number => number;
        public long Since => since;

        /// <summary>When the lease runs out, by the time that includes sleep.</summary>
        public long Until { get; set; }

        public long Round { get; set; }
        public long RenewalAt { get; set; }

        /// <summary>Whether its run is to end, so that it can be released.</summary>
        public bool IsYielding { get; set; }

        public NodeIdentity? Successor { get; set; }
        public Dictionary<NodeIdentity, Peer> Peers { get; } = [];
    }

    /// <summary>A member to which renewals go, one at a time.</summary>
    private sealed class Peer
    {
        public bool IsAsked { get; set; }
        public bool IsRejected { get; set; }
        public Renewal? Sent { get; set; }
        public Renewal? Granted { get; set; }
        public long? GrantedAt { get; set; }
        public long GrantedUntil { get; set; }
    }
}
