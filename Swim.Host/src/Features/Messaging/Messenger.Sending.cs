namespace Swim.Host;

/// <content>Begins and ends transmissions, and finds their receivers (R20.1).</content>
internal sealed partial class Messenger
{
    // A service may take long to start, and a first instance waits for AloneAfter. A message must not fail for either.
    private static readonly TimeSpan JoinWait = TimeSpan.FromMinutes(2);

    private readonly LinkedList<Transmission> _pending = [];
    private readonly LinkedList<Transmission> _unrouted = [];

    // A member that has just joined or subscribed is known to all within this time.
    private TimeSpan GossipTime =>
        TimeSpan.FromTicks(Math.Max(2 * _own!.ProbePeriod.Ticks, TimeSpan.TicksPerSecond));

    /// <summary>Begins a send, a publish or a call. It has usually ended on return, unless it is a call.</summary>
    public void Begin(Transmission transmission, TimeSpan timeout)
    {
        transmission.Timeout = timeout;
        transmission.Allowance = AllowanceOf(transmission);
        var waitsForJoin = !_hasJoined && transmission.Kind != RecordKind.Call;
        transmission.Deadline = _clock.After(waitsForJoin && timeout < JoinWait ? JoinWait : timeout);

        if (Refusal(transmission) is { } refusal)
        {
            transmission.End(refusal, default);
            return;
        }

        transmission.Allowance.OwnCalls += transmission.Kind == RecordKind.Call ? 1 : 0;

        if (!TryRoute(transmission))
        {
            if (TryReserve(transmission))
            {
                transmission.Unrouted = _unrouted.AddLast(transmission);
            }
            else
            {
                End(transmission, TooMuchWaits());
            }
        }

        if (!transmission.HasEnded)
        {
            transmission.Pending = _pending.AddLast(transmission);
            WakeAt(transmission.Deadline);
        }
    }

    /// <summary>Ends a transmission before its time. The subscribers that a publish has not reached get a gap.</summary>
    public void Cancel(Transmission transmission, Exception reason)
    {
        WithdrawCall(transmission);
        End(transmission, reason);
    }

    private Exception? Refusal(Transmission transmission) =>
        transmission.Kind switch
        {
            _ when _isStopping => StoppedError(),
            RecordKind.Call when transmission.Allowance.OwnCalls >= transmission.Allowance.MaxCalls =>
                MessageErrors.Limit(nameof(options.MaxCallsInFlight), transmission.Allowance.MaxCalls),
            RecordKind.Published => TryAddPublication(transmission.Name),
            _ => null,
        };

    private void End(Transmission transmission, Exception? failure, ReadOnlyMemory<byte> reply = default)
    {
        if (transmission.HasEnded)
        {
            return;
        }

        foreach (var node in transmission.Waiters?.ToList() ?? [])
        {
            var isMissed = transmission.Kind == RecordKind.Published;
            node.Value.Lane.Remove(node, isMissed);

            if (isMissed)
            {
                telemetry.Dropped(transmission.Name);
            }
        }

        transmission.Pending?.List?.Remove(transmission.Pending);
        transmission.Unrouted?.List?.Remove(transmission.Unrouted);
        Release(transmission);
        UncountCall(transmission);
        transmission.End(failure, reply);
    }

    private void RouteWaiting()
    {
        foreach (var transmission in _unrouted.Count == 0 ? [] : _unrouted.ToList())
        {
            if (!transmission.HasEnded && TryRoute(transmission))
            {
                transmission.Unrouted!.List?.Remove(transmission.Unrouted);
                transmission.RouteBy = null;
            }
        }
    }

    /// <summary>Returns false if the transmission must wait until more is known of the cluster.</summary>
    private bool TryRoute(Transmission transmission)
    {
        if (_own is { HasPort: false })
        {
            End(transmission, MessageErrors.NoPort());
            return true;
        }

        if (!_hasJoined)
        {
            return false;
        }

        if (transmission.Kind == RecordKind.Published)
        {
            Publish(transmission);
            return true;
        }

        var peer = FindReceiver(transmission.Target, transmission.Name);

        if (peer is not null && IsPresent(peer) && Accepts(peer, transmission))
        {
            SendTo(peer, transmission);
            return true;
        }

        transmission.RouteBy ??= _clock.After(GossipTime);
        var isGone = peer is not null && !IsPresent(peer) && transmission.Target.Name is null;

        if (!isGone && Now < Math.Min(transmission.RouteBy.Value, transmission.Deadline))
        {
            WakeAt(transmission.RouteBy.Value);
            return false;
        }

        End(
            transmission,
            peer is null ? MessageErrors.UnknownMember(transmission)
                : IsPresent(peer) ? MessageErrors.NoReceiver(peer, transmission.Name)
                : MessageErrors.MemberGone(peer, "is down or has left")
        );
        return true;
    }

    private static bool Receives(Peer peer, string name) =>
        peer.Offer.SpeaksChannels && peer.Offer.Subscriptions.ContainsKey(name);

    /// <summary>R20.1: a voter that has withdrawn its offer must still be asked, or its holder would lose the quorum.</summary>
    private static bool Accepts(Peer peer, Transmission transmission) =>
        Receives(peer, transmission.Name)
        || (transmission.Allowance.IsOfFeature && peer is { HadOffer: true, Offer.SpeaksChannels: false });

    private Peer? FindReceiver(MessageTarget target, string name) =>
        target.Name is null
            ? _peers.Find(target.Identity!.Value)
            : _peers
                .Named(target.Name)
                .MaxBy(peer =>
                    (
                        IsPresent(peer),
                        Receives(peer, name),
                        peer.Standing == Standing.Active,
                        peer.Identity.Generation
                    )
                );

    private void SendTo(Peer peer, Transmission transmission)
    {
        if (peer != _self && peer.Channel?.Connection is null && !HasRoomForConnection)
        {
            End(transmission, MessageErrors.Limit(nameof(options.MaxConnections), options.MaxConnections));
            return;
        }

        Offer(ChannelTo(peer), transmission);
        EndIfAccepted(transmission);
    }

    private void ExpireTransmissions()
    {
        RouteWaiting();

        foreach (var transmission in _pending.ToList())
        {
            if (Now < transmission.Deadline)
            {
                WakeAt(transmission.Deadline);
            }
            else if (transmission is { Kind: RecordKind.Published, Waiters.Count: > 0 })
            {
                SkipSlowSubscribers(transmission);
            }
            else if (!transmission.HasEnded)
            {
                Cancel(transmission, MessageErrors.Timeout(transmission, _hasJoined));
            }
        }
    }
}
