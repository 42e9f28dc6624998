using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>
/// Keeps a <see cref="PresenceCopy"/> of each other instance's entries. Requests the pages that a copy lacks, and removes the copies of instances
/// that are gone.
/// </summary>
internal sealed class PresencePeers
{
    private const long RetryTime = 2 * TimeSpan.TicksPerSecond;
    private const long MaxSilence = 10 * TimeSpan.TicksPerSecond;

    private readonly IExtensionEffects _effects;
    private readonly PresenceTable _table;
    private readonly Func<long> _clock;
    private readonly PresenceTelemetry _telemetry;
    private readonly PeerTable<PresenceCopy> _copies;
    private readonly Queue<PresenceCopy> _ending = [];

    /// <param name="effects">The effects of the extension.</param>
    /// <param name="table">Has the entries of all instances.</param>
    /// <param name="clock">The time in ticks, without pauses.</param>
    /// <param name="telemetry">Counts the repairs.</param>
    public PresencePeers(
        IExtensionEffects effects,
        PresenceTable table,
        Func<long> clock,
        PresenceTelemetry telemetry
    )
    {
        (_effects, _table, _clock, _telemetry) = (effects, table, clock, telemetry);
        _copies = new(BeginCopy, _ending.Enqueue);
    }

    public IReadOnlyCollection<NodeIdentity> Identities => _copies.Identities;

    /// <summary>The number of instances whose entries may be missing or outdated here.</summary>
    public int Incomplete => _copies.All.Count(copy => copy.Needs is not null);

    /// <summary>The number of pages that the copies have accepted so far.</summary>
    public long Pages { get; private set; }

    public bool IsEnding => _ending.Count > 0;

    /// <summary>
    /// R28.7: removes the copies of instances that have ended or are silent, repeats overdue requests, and begins the copies of new instances.
    /// </summary>
    public void Review()
    {
        foreach (var peer in _copies.Identities.ToArray())
        {
            var copy = _copies.Find(peer)!;

            if (_effects.Member.StateOf(peer).HasEnded || _clock() - copy.HeardAt >= MaxSilence)
            {
                End(peer);
            }
            else if (_clock() - copy.AskedAt >= RetryTime)
            {
                Ask(peer, copy);
            }
        }

        _copies.AddAll(_effects.Topic.Receivers);
    }

    /// <summary>
    /// Notes that the sender is alive, and applies a batch or a page to the sender's copy. A frame may arrive before gossip has told of its sender.
    /// </summary>
    public void Receive(NodeIdentity sender, PresenceFrame frame)
    {
        if (_copies.FindOrAdd(sender) is not { } copy)
        {
            return;
        }

        copy.HeardAt = _clock();

        if (frame is SlotBatch batch && copy.Apply(batch))
        {
            _telemetry.Repairs();
            Ask(sender, copy);
        }
        else if (frame is SlotPage page && copy.Apply(page))
        {
            Pages++;
            copy.AskedAt = _clock();

            if (copy.Needs >= copy.AskedUntil)
            {
                Ask(sender, copy);
            }
        }
    }

    /// <summary>Asks each instance for its pages again.</summary>
    public void RestartCopies()
    {
        foreach (var peer in _copies.Identities.ToArray())
        {
            var copy = _copies.Find(peer)!;
            copy.Restart();
            Ask(peer, copy);
        }
    }

    public void End(NodeIdentity peer) => _copies.Remove(peer);

    public void EndSomeEntries()
    {
        if (_ending.TryPeek(out var copy) && copy.EndSome())
        {
            _ending.Dequeue();
        }
    }

    private PresenceCopy? BeginCopy(NodeIdentity peer)
    {
        if (_effects.Member.StateOf(peer).HasEnded)
        {
            return null;
        }

        var copy = new PresenceCopy(_table) { HeardAt = _clock() };
        Ask(peer, copy);
        return copy;
    }

    /// <summary>
    /// Requests the next pages that a copy needs. The pages come as messages and not as a reply, because only messages keep their order with the
    /// batches.
    /// </summary>
    private void Ask(NodeIdentity peer, PresenceCopy copy)
    {
        if (copy.Needs is { } from)
        {
            copy.AskedAt = _clock();
            copy.AskedUntil = from + PresenceLimits.TickItems;
            _effects.Send(peer, PresenceCodec.Write(new SlotRequest(from)));
        }
    }
}
