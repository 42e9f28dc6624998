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

    private readonly RemovalJournal _journal = new();

    // For a sender, the instances that do not hear it, and when each has said so.
    private readonly Dictionary<NodeIdentity, Dictionary<NodeIdentity, long>> _forwardings = [];
    private bool _isCatchUpDue = true;
    private bool _isCatchingUp;
    private volatile bool _hasCaughtUp;

    /// <summary>
    /// Whether reads must ignore the memory. The others cannot wait for an instance that they do not know yet, so with that option it uses
    /// its memory only when they do (R21.5).
    /// </summary>
    public bool IsMemoryOff => !_hasCaughtUp && options.WaitForAllInstances;

    /// <summary>Asks all other instances. If each of them answers, this one has all removals from before that time.</summary>
    private void CatchUp(long time)
    {
        if (_isCatchingUp)
        {
            return;
        }

        var others = World.Others;
        var age = TimeSpan.FromTicks(Now - _trust.CompleteAt) + CatchUpTimeout;
        var heard = others.Append(World.Snapshot!.Identity).Select(one => one.ToString()).ToHashSet();
        var open = others.Count + 1;
        var hasFailed = false;
        _isCatchingUp = true;

        foreach (var other in others)
        {
            // An instance sends its own removals only from the moment at which it knows this one.
            var needless = _hasCaughtUp ? heard : heard.Except([other.ToString()]).ToHashSet();
            var request = CacheMessages.Write(new CatchUpRequest(age, needless));
            World.Call(other, request, CatchUpTimeout, result => Answered(other, result.Reply));
        }

        EndOne();

        void Answered(NodeIdentity other, ReadOnlyMemory<byte>? reply)
        {
            lock (_lock)
            {
                _trust.Advance();
                hasFailed |= reply is null;

                if (reply is { } bytes)
                {
                    Apply(CacheMessages.ReadRemovals(bytes.Span) ?? [Removal.All], other);
                }

                EndOne();
            }
        }

        void EndOne()
        {
            if (--open == 0)
            {
                EndCatchUp(time, hasFailed);
            }
        }
    }

    private void EndCatchUp(long time, bool hasFailed)
    {
        _isCatchingUp = false;

        if (!hasFailed)
        {
            DoubtEventsIfMissed(time);
            _isCatchUpDue = false;
            _hasCaughtUp = true;
            Confirm(time);
            ReportTrust();
        }
    }

    private byte[] AnswerCatchUp(NodeIdentity asker, CatchUpRequest request)
    {
        foreach (var sender in World.Others.Where(IsUnheard))
        {
            _forwardings.TryAdd(sender, []);
            _forwardings[sender][asker] = Now;
        }

        return CacheMessages.Join(_journal.Since(Now - request.Age.Ticks, IsUnheard) ?? [AllBatch()]);

        bool IsUnheard(NodeIdentity sender) => !request.Heard.Contains(sender.ToString());
    }

    private void Forward(NodeIdentity sender, ReadOnlyMemory<byte> batch)
    {
        if (_forwardings.Count > 0 && _forwardings.TryGetValue(sender, out var receivers))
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
