using Swim.Host;

namespace Swim.Caching;

/// <content>
/// R21.4: an instance that has just joined, or has stalled, fetches the removals that were not sent to it. So it need not clear its memory,
/// and it also gets those of an instance that never knew it: a tool that has come and gone, or one that has left and finishes its requests.
/// </content>
internal sealed partial class Backplane
{
    // A request is at most this long under way, so it asks for that much more.
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(2);

    // Within this time gossip introduces two active members to each other, and then they need no forwarding.
    private const long IntroductionTime = 5 * TimeSpan.TicksPerSecond;

    private const int MaxEnded = 1024;

    private readonly RemovalJournal _journal = new();

    // For a sender, the instances that do not hear it, and when each has said so.
    private readonly Dictionary<NodeIdentity, Dictionary<NodeIdentity, long>> _forwardings = [];

    // The latest request of each instance, because a sender that it does not hear may only appear here a moment later.
    private readonly Dictionary<NodeIdentity, (CatchUpRequest Request, long At)> _askers = [];

    // The instances whose end this one has dealt with, and when. Asking for their removals could only cause another clearing.
    private readonly Dictionary<NodeIdentity, long> _ended = [];
    private bool _isCatchUpDue = true;
    private string _lastReturn = "";

    // Whether this instance is alone because it has taken the others for gone. Their silence is then no reason for doubt any more.
    private bool _isSoleSurvivor;
    private bool _isCatchingUp;
    private bool _hasCaughtUp;

    /// <summary>R21.5: whether reads must ignore the memory, because a removal might return without having waited for this instance.</summary>
    public bool IsMemoryOff => options.WaitForAllInstances && !_trust.IsAwaited;

    /// <summary>Others may not have known this instance for a while, so they neither sent to it nor waited for it.</summary>
    private void RequireCatchUp()
    {
        _isCatchUpDue = true;
        _trust.KnownSince = null;
    }

    /// <summary>Asks all other instances. If each of them answers, this one has all removals from before that time.</summary>
    private void CatchUp(long time)
    {
        var others = Others;
        var age = TimeSpan.FromTicks(Now - _trust.ConfirmedAt) + CatchUpTimeout;
        var heard = others
            .Union(_ended.Keys)
            .Append(World.Snapshot!.Identity)
            .Select(one => $"{one}")
            .ToHashSet();
        var answers = new List<(NodeIdentity Other, ReadOnlyMemory<byte>? Reply)>();
        _isCatchingUp = true;
        _isCatchUpDue = false;

        foreach (var other in others)
        {
            // An instance sends its own removals only from the moment at which it knows this one.
            var needless = _hasCaughtUp ? heard : heard.Except([other.ToString()]).ToHashSet();
            var request = CacheMessages.Write(new CatchUpRequest(age, needless));
            World.Call(other, request, CatchUpTimeout, result => Answered(other, result.Reply));
        }

        if (others.Count == 0)
        {
            EndIfAnswered();
        }

        void Answered(NodeIdentity other, ReadOnlyMemory<byte>? reply)
        {
            lock (_lock)
            {
                _trust.Advance();
                answers.Add((other, reply));
                EndIfAnswered();
            }
        }

        // Replies overtake the queue of the subscription, so a last call to this instance itself waits for the marks that are in it.
        void EndIfAnswered()
        {
            if (answers.Count == others.Count && World.HasChannels)
            {
                var self = World.Snapshot!.Identity;
                World.Call(
                    self,
                    CacheMessages.Confirm,
                    CatchUpTimeout,
                    result => Answered(self, result.Reply)
                );
            }
            else if (answers.Count >= others.Count)
            {
                EndCatchUp(time, answers);
            }
        }
    }

    private void EndCatchUp(long time, List<(NodeIdentity Other, ReadOnlyMemory<byte>? Reply)> answers)
    {
        _isCatchingUp = false;
        _isCatchUpDue |= answers.Exists(answer => answer.Reply is null);

        // The next step asks again, and gets these removals once more.
        if (_isCatchUpDue)
        {
            return;
        }

        foreach (var (other, reply) in answers)
        {
            Apply(CacheMessages.ReadRemovals(reply!.Value.Span) ?? [Removal.All], other);
        }

        _trust.KnownSince ??= time;
        DoubtEventsIfMissed(time);
        _hasCaughtUp = true;
        Confirm(time);
        ReportTrust();
    }

    private void AnswerCatchUp(SwimMessage call, CatchUpRequest request)
    {
        // So an instance that starts during a partition does not trust its memory either.
        if (Absences.Instances.Any(request.Needs))
        {
            call.Fail("An instance cannot be heard, and may still be running.");
            return;
        }

        _askers[call.Sender] = (request, Now);
        Others.ForEach(BeginForwarding);
        var batches = _journal.Since(Now - request.Age.Ticks, request.Needs);
        call.Reply(CacheMessages.Join(batches ?? [AllBatch()]));
    }

    private void AbsenceEnded(NodeIdentity instance)
    {
        _journal.AddGap(instance, Now);
        _ended[instance] = Now;
        var isBack = World.Snapshot!.TryGetMember(instance, out var record) && record.IsActive;
        _isSoleSurvivor = World.Snapshot.Members.Count == 0 && !record.HasLeft;
        _lastReturn =
            $"{NameOf(instance)} {(isBack ? "is back" : "is now taken for gone")}, and its removals may have been missed";
    }

    private void BeginForwarding(NodeIdentity sender)
    {
        foreach (var (asker, (request, at)) in _askers)
        {
            if (request.Needs(sender) && !IsOwn(sender))
            {
                _forwardings.TryAdd(sender, []);
                _forwardings[sender][asker] = at;
            }
        }
    }

    private void Forward(NodeIdentity sender, ReadOnlyMemory<byte> batch)
    {
        BeginForwarding(sender);

        if (_forwardings.TryGetValue(sender, out var receivers))
        {
            var message = CacheMessages.Forward(batch);

            foreach (var receiver in receivers.Keys.ToList())
            {
                World.Send(receiver, message, () => ForwardingFailed(sender, receiver));
            }
        }
    }

    /// <summary>A receiver that is gone or stalled catches up by itself if it comes back.</summary>
    private void ForwardingFailed(NodeIdentity sender, NodeIdentity receiver)
    {
        lock (_lock)
        {
            _forwardings.GetValueOrDefault(sender)?.Remove(receiver);
        }
    }

    private void DropOldBatches(SwimSnapshot<NodeIdentity> snapshot)
    {
        // An instance that needs older ones has cleared its memory since.
        _journal.DropBefore(Now - (options.MaxStaleTime + (2 * CatchUpTimeout)).Ticks);
        var present = _forwardings.Count == 0 ? [] : World.Others;

        foreach (var (instance, at) in _ended)
        {
            if (_trust.ConfirmedAt - at > (2 * CatchUpTimeout).Ticks || _ended.Count > MaxEnded)
            {
                _ended.Remove(instance);
            }
        }

        foreach (var (asker, (_, at)) in _askers)
        {
            if (Now - at >= IntroductionTime)
            {
                _askers.Remove(asker);
            }
        }

        foreach (var (sender, receivers) in _forwardings)
        {
            var isActive = snapshot.TryGetMember(sender, out var record) && record.IsActive;

            foreach (var (receiver, since) in receivers)
            {
                if (isActive && Now - since >= IntroductionTime)
                {
                    receivers.Remove(receiver);
                }
            }

            if (receivers.Count == 0 || (record.Identity != sender && !present.Contains(sender)))
            {
                _forwardings.Remove(sender);
            }
        }
    }
}
