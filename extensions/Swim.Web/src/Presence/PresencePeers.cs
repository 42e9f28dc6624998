using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>Keeps a copy for each other instance: it asks for their pages, and ends the copies of those that are gone.</summary>
/// <param name="effects">The effects of the extension.</param>
/// <param name="table">Has the entries of all instances.</param>
/// <param name="clock">The time in ticks, without pauses.</param>
/// <param name="telemetry">Counts the repairs.</param>
internal sealed class PresencePeers(
    IExtensionEffects effects,
    PresenceTable table,
    Func<long> clock,
    PresenceTelemetry telemetry
)
{
    private const long RetryTime = 2 * TimeSpan.TicksPerSecond;
    private const long MaxSilence = 10 * TimeSpan.TicksPerSecond;

    private readonly Dictionary<NodeIdentity, PresenceCopy> _copies = [];
    private readonly Queue<PresenceCopy> _ending = [];

    public IReadOnlyCollection<NodeIdentity> Identities => _copies.Keys;

    /// <summary>The number of instances whose entries may be missing or outdated here.</summary>
    public int Incomplete => _copies.Values.Count(copy => copy.Needs is not null);

    /// <summary>The number of pages that the copies have taken.</summary>
    public long Pages { get; private set; }

    public bool IsEnding => _ending.Count > 0;

    /// <summary>R28.7: ends the copies of instances that have ended or are silent, and begins those of new ones.</summary>
    public void Review()
    {
        foreach (var (peer, copy) in _copies.ToArray())
        {
            if (effects.Member.StateOf(peer).HasEnded || clock() - copy.HeardAt >= MaxSilence)
            {
                End(peer);
            }
            else if (clock() - copy.AskedAt >= RetryTime)
            {
                Ask(peer, copy);
            }
        }

        foreach (var peer in effects.Topic.Receivers)
        {
            Meet(peer);
        }
    }

    /// <summary>Takes a frame as a sign of life. It may come before gossip has told of its sender.</summary>
    public void Receive(NodeIdentity sender, PresenceFrame frame)
    {
        if (Meet(sender) is not { } copy)
        {
            return;
        }

        copy.HeardAt = clock();

        if (frame is SlotBatch batch && copy.Apply(batch))
        {
            telemetry.Repairs();
            Ask(sender, copy);
        }
        else if (frame is SlotPage page && copy.Apply(page))
        {
            Pages++;
            copy.AskedAt = clock();

            if (copy.Needs >= copy.AskedUntil)
            {
                Ask(sender, copy);
            }
        }
    }

    public void End(NodeIdentity peer)
    {
        if (_copies.Remove(peer, out var copy))
        {
            _ending.Enqueue(copy);
        }
    }

    public void EndSomeEntries()
    {
        if (_ending.TryPeek(out var copy) && copy.EndSome())
        {
            _ending.Dequeue();
        }
    }

    private PresenceCopy? Meet(NodeIdentity peer)
    {
        if (!_copies.TryGetValue(peer, out var copy) && !effects.Member.StateOf(peer).HasEnded)
        {
            copy = new PresenceCopy(table) { HeardAt = clock() };
            _copies.Add(peer, copy);
            Ask(peer, copy);
        }

        return copy;
    }

    /// <summary>The page comes as a message and not as a reply, because only messages keep their order with the batches.</summary>
    private void Ask(NodeIdentity peer, PresenceCopy copy)
    {
        if (copy.Needs is { } from)
        {
            copy.AskedAt = clock();
            copy.AskedUntil = from + PresenceLimits.TickItems;
            effects.Send(peer, PresenceCodec.Write(new SlotRequest(from)));
        }
    }
}
