using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// Exchanges key ring entries with the other instances of the application. It is created only if the <see cref="TransportRule"/> allows that.
/// <para>
/// An exchange is a series of calls in which both sides name the entries that they have, and send those that the other side lacks, until their rings
/// are equal. The peer has then confirmed that version of the ring. Each instance runs exchanges with every peer until the peer has confirmed the
/// current version. A process never forgets an entry, so this one rule covers new keys, newcomers, lost messages and healed partitions, and a cluster
/// whose ring does not change sends nothing.
/// </para>
/// </summary>
internal sealed class KeyRingExchange(
    IExtensionEffects effects,
    TransportRule rule,
    KeyRingStore store,
    KeyRingProblems problems,
    ILogger logger,
    Action ended
)
{
    // The most calls in one exchange. A full ring of usual keys takes about ten calls.
    private const int MaxCalls = 2_000;

    private const long RetryAfter = TimeSpan.TicksPerSecond;

    // How long calls to a peer must fail before a problem is reported, because calls to a crashed instance fail until it is declared down.
    private const long ReportAfter = 30 * TimeSpan.TicksPerSecond;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private readonly PeerTable<Peer> _peers = new(
        identity => new(identity),
        gone => problems.Clear($"{gone.Identity}")
    );

    public bool HasPeers => _peers.Count > 0;

    /// <summary>Whether another instance has confirmed the current ring.</summary>
    public bool IsConfirmed => _peers.All.Any(peer => peer.ConfirmedVersion == store.Replica.Version);

    /// <summary>Whether this instance has a key, and has finished an exchange with at least one other instance.</summary>
    public bool HasKeysOfOthers =>
        store.Replica.KeyCount > 0 && _peers.All.Any(peer => peer.ConfirmedVersion is not null);

    /// <summary>Whether each other instance has answered, or has been reported as a problem.</summary>
    public bool HasHeardAll => _peers.All.All(peer => peer.ConfirmedVersion is not null || peer.IsReported);

    /// <summary>When the next failed exchange is to be repeated.</summary>
    public long RetryAt => _peers.All.Min(peer => (long?)peer.RetryAt) ?? MemberClock.Never;

    /// <summary>Begins the exchanges that a new instance, a change of the ring or an earlier failure makes due.</summary>
    public void BeginDue() => Begin(peer => effects.Now.Ticks >= peer.RetryAt);

    /// <summary>Begins the exchanges that are due, and repeats the failed ones at once.</summary>
    /// <param name="evenIfConfirmed">Whether to ask also the instances that have confirmed the current ring, because they may have new entries by now.</param>
    /// <returns>A function that tells whether each of these instances has confirmed the current ring, or has failed to.</returns>
    public Func<bool> Share(bool evenIfConfirmed = false)
    {
        var version = store.Replica.Version;
        Begin(peer => evenIfConfirmed || peer.RetryAt != MemberClock.Never);
        var awaited = _peers.All.Select(peer => (Peer: peer, peer.Ends)).ToList();
        return () => awaited.TrueForAll(one => HasEnded(one.Peer, one.Ends));

        bool HasEnded(Peer peer, int ends) =>
            !peer.IsRunning || (peer.Ends > ends && peer.Version >= version);
    }

    /// <summary>Adds the entries of a call to the ring, and replies with the entries that the caller lacks.</summary>
    public void Answer(SwimMessage message)
    {
        if (!rule.Allows(message.Sender.EndPoint.Address))
        {
            message.Fail("Without keys of the cluster, it shares its key ring only on loopback.");
        }
        else if (KeyRingMessage.Read(message.Payload.Span) is { } call)
        {
            Receive(call, message.Sender, _ => message.Reply(store.Replica.MessageFor(call.Names).ToBytes()));
        }
        else
        {
            message.Fail("It cannot read the message. Run the same version of Swim.Web at all instances.");
        }
    }

    /// <summary>Forgets the instances that are gone, and notes the new ones.</summary>
    public void UpdatePeers() => _peers.Update(effects.Topic.Receivers);

    /// <summary>
    /// Begins an exchange with each peer that is due or whose last exchange was for an older ring. A peer with a running exchange is skipped, because
    /// that exchange succeeds only when it has carried the current ring.
    /// </summary>
    private void Begin(Func<Peer, bool> isDue)
    {
        UpdatePeers();
        var version = store.Replica.Version;

        foreach (
            var peer in _peers.All.Where(one => !one.IsRunning && (one.Version != version || isDue(one)))
        )
        {
            peer.Version = version;
            peer.RetryAt = MemberClock.Never;

            if (rule.Allows(peer.Identity.EndPoint.Address))
            {
                peer.IsRunning = true;
                Call(new Step(peer, store.Replica.MessageFor(null), TheirNames: null, Number: 1));
            }
            else
            {
                Report(
                    peer,
                    "It is not on loopback, and the cluster has no keys. Set Swim:KeysFile or Swim:Keys."
                );
            }
        }
    }

    private void Call(Step step) =>
        effects.Call(step.Peer.Identity, step.Call.ToBytes(), CallTimeout, end => Replied(step, end));

    private void Replied(Step step, CallEnd end)
    {
        var peer = step.Peer;

        if (end.Reply is not { } payload)
        {
            peer.RetryAt = effects.Now.Ticks + RetryAfter;
            peer.FailingSince ??= effects.Now.Ticks;
            var isLasting = effects.Now.Ticks - peer.FailingSince >= ReportAfter;
            End(peer, isLasting && end.Failure is SwimMessageException ? end.Failure.Message : null);
        }
        else if (KeyRingMessage.Read(payload.Span) is { } reply)
        {
            Receive(reply, peer.Identity, added => Continue(step, reply.Names, added));
        }
        else
        {
            End(peer, "Its reply cannot be read. Run the same version of Swim.Web at all instances.");
        }
    }

    private void Continue(Step step, string[] theirNames, List<KeyRingEntry> added)
    {
        var peer = step.Peer;

        // The version is read first, because another thread may add an entry that the call lacks.
        peer.Version = store.Replica.Version;
        var call = store.Replica.MessageFor(theirNames);

        // If a call has changed neither ring, one side refuses what the other sends.
        var isStuck =
            step.Call.Names.SequenceEqual(call.Names) && step.TheirNames?.SequenceEqual(theirNames) == true;

        // The peer waits only until the entries that a call names are saved, so an entry that both sides got after that call needs a further call.
        var hasNamedAll = !call.Names.Except(step.Call.Names).Except(added.Select(one => one.Name)).Any();

        if (hasNamedAll && call.Entries.Length == 0 && !theirNames.Except(call.Names).Any())
        {
            peer.ConfirmedVersion = peer.Version;
            peer.FailingSince = null;
            peer.IsReported = false;
            problems.Clear($"{peer.Identity}");
            End(peer, obstacle: null);
        }
        else if (isStuck || step.Number == MaxCalls)
        {
            End(peer, $"One of the two refuses entries of the other. {KeyRingStore.FullRing}");
        }
        else
        {
            Call(new Step(peer, call, theirNames, step.Number + 1));
        }
    }

    /// <summary>
    /// Adds the entries of a message, and calls back when all entries that the sender names are saved, so that a confirmed entry survives a crash.
    /// Waiting for the new entries alone is not enough, because another exchange may just have added an entry that is not saved yet.
    /// </summary>
    private void Receive(KeyRingMessage message, NodeIdentity sender, Action<List<KeyRingEntry>> then)
    {
        var added = store.Replica.Add(message.Entries.Select(KeyRingEntry.Parse).OfType<KeyRingEntry>());
        store.HasKeysOfPeers |= added.Exists(entry => entry.Kind == EntryKind.Key);
        added.ForEach(entry => KeyRingLog.Received(logger, entry.Name, sender));
        store.WhenSaved(effects, message.Names, () => then(added));
    }

    private void End(Peer peer, string? obstacle)
    {
        peer.IsRunning = false;
        peer.Ends++;

        if (obstacle is not null && _peers.Find(peer.Identity) == peer)
        {
            Report(peer, obstacle);
        }

        ended();
    }

    private void Report(Peer peer, string obstacle)
    {
        peer.IsReported = true;
        problems.Report(
            $"{peer.Identity}",
            $"The Data Protection keys cannot be shared with {peer.Identity}, so a login at one instance may not count at the other. {obstacle}"
        );
    }

    /// <summary>One call of an exchange, with the entry names from the peer's previous reply.</summary>
    private sealed record Step(Peer Peer, KeyRingMessage Call, string[]? TheirNames, int Number);

    private sealed class Peer(NodeIdentity identity)
    {
        public NodeIdentity Identity => identity;

        /// <summary>The version of the replica that the latest call was made from; null before the first.</summary>
        public int? Version { get; set; }
        public int? ConfirmedVersion { get; set; }
        public bool IsRunning { get; set; }

        /// <summary>How many exchanges have ended.</summary>
        public int Ends { get; set; }
        public long RetryAt { get; set; } = MemberClock.Never;
        public long? FailingSince { get; set; }
        public bool IsReported { get; set; }
    }
}
