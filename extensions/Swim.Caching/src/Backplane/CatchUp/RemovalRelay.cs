using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// R21.4: the answering side of a <see cref="CatchUp"/>. It keeps the latest batches of removals of all instances, and forwards later batches to an instance
/// that does not receive them from their sender.
/// </summary>
internal sealed class RemovalRelay(
    IExtensionEffects effects,
    CacheInstances instances,
    Trust trust,
    ClusterCacheOptions options
)
{
    // Within this time gossip introduces two active members to each other, and then they need no forwarding.
    private const long IntroductionTime = 5 * TimeSpan.TicksPerSecond;

    private readonly RemovalJournal _journal = new();

    // For each sender, the instances that do not receive its batches, and when each instance reported that.
    private readonly Dictionary<NodeIdentity, Dictionary<NodeIdentity, long>> _forwardings = [];

    // The latest request of each instance, because a sender whose batches the asker lacks may become known here only after the request.
    private readonly Dictionary<NodeIdentity, (CatchUpRequest Request, long At)> _askers = [];

    private long Now => trust.Now;

    /// <summary>Stores a batch that its sender has published, and forwards it to the instances that need it.</summary>
    public void Add(NodeIdentity sender, ReadOnlyMemory<byte> batch)
    {
        _journal.Add(sender, batch, Now);
        Forward(sender, batch);
    }

    /// <summary>Records that batches of a sender may be missing, up to now.</summary>
    public void AddGap(NodeIdentity sender) => _journal.AddGap(sender, Now);

    /// <summary>Tells the instances to which a sender's batches are forwarded that some are missing, so that they clear their memory.</summary>
    public void ForwardGap(NodeIdentity sender) => Forward(sender, AllBatch());

    public void SenderEnded(NodeIdentity sender) => _forwardings.Remove(sender);

    public void Answer(SwimMessage call, CatchUpRequest request)
    {
        _askers[call.Sender] = (request, Now);
        instances.Others.ForEach(BeginForwarding);
        var batches = _journal.Since(Now - request.Age.Ticks, request.Needs);
        call.Reply(CacheMessages.Join(batches ?? [AllBatch()]));
    }

    public void DropOld()
    {
        // An instance that would need older batches has cleared its memory since.
        _journal.DropBefore(Now - (options.MaxStaleTime + (2 * CatchUp.Timeout)).Ticks);
        var present = _forwardings.Count == 0 ? [] : instances.Receivers;

        foreach (var (asker, (_, at)) in _askers)
        {
            if (Now - at >= IntroductionTime)
            {
                _askers.Remove(asker);
            }
        }

        foreach (var (sender, receivers) in _forwardings)
        {
            var standing = instances.Snapshot.StandingOf(sender);

            foreach (var (receiver, since) in receivers)
            {
                if (standing == Standing.Active && Now - since >= IntroductionTime)
                {
                    receivers.Remove(receiver);
                }
            }

            if (
                receivers.Count == 0
                || (standing is Standing.Unknown or Standing.Replaced && !present.Contains(sender))
            )
            {
                _forwardings.Remove(sender);
            }
        }
    }

    private void BeginForwarding(NodeIdentity sender)
    {
        foreach (var (asker, (request, at)) in _askers)
        {
            if (request.Needs(sender) && !instances.IsOwn(sender))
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
                effects.Send(receiver, message, _ => ForwardingFailed(sender, receiver));
            }
        }
    }

    /// <summary>Stops forwarding to a receiver that is gone or stalled. The receiver catches up by itself if it comes back.</summary>
    private void ForwardingFailed(NodeIdentity sender, NodeIdentity receiver) =>
        _forwardings.GetValueOrDefault(sender)?.Remove(receiver);

    private byte[] AllBatch()
    {
        ReadOnlySpan<Removal> all = [Removal.All];
        return CacheMessages.WriteNextBatch(ref all, effects.Now.TimeOfDay);
    }
}
