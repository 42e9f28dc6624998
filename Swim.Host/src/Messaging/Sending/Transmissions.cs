namespace Swim.Host;

/// <summary>Begins and ends transmissions, which are sends, publishes and calls, and finds their receivers (R20.1).</summary>
internal sealed class Transmissions(Messenger messenger, MessengerState state)
{
    // The shortest time for which a send or a publish waits for the join.
    private static readonly TimeSpan JoinWait = CallGate.MaxWait;

    private readonly SortedSet<Transmission> _pending = new(
        Comparer<Transmission>.Create(
            (one, other) =>
                one.Deadline == other.Deadline
                    ? one.Serial.CompareTo(other.Serial)
                    : one.Deadline.CompareTo(other.Deadline)
        )
    );
    private readonly LinkedList<Transmission> _unrouted = [];
    private long _lastSerial;

    // Whether a transmission waits for news of its receiver. Those that wait for the join or the admission need no tick before their deadline.
    private bool _awaitsGossip;

    /// <summary>A copy of the transmissions that have had to wait and have not ended.</summary>
    public List<Transmission> Pending => [.. _pending];

    /// <summary>A copy of the pending transmissions that have no receiver yet.</summary>
    public List<Transmission> Unrouted => [.. _unrouted];

    // How long a message waits for an unknown receiver. A member that has just joined or subscribed is known to all members within this time.
    private TimeSpan GossipTime =>
        TimeSpan.FromTicks(Math.Max(2 * state.Own!.ProbePeriod.Ticks, TimeSpan.TicksPerSecond));

    /// <summary>Begins a send, a publish or a call. A send or a publish has usually ended when this method returns.</summary>
    /// <param name="timeout">The time that is left of the transmission's timeout.</param>
    public void Begin(Transmission transmission, TimeSpan timeout)
    {
        transmission.Timeout ??= timeout;
        transmission.Allowance = messenger.Calls.AllowanceOf(transmission);
        var waitsForJoin = WaitsForJoin(transmission) && transmission.Kind != RecordKind.Call;
        transmission.Deadline = state.Clock.After(waitsForJoin && timeout < JoinWait ? JoinWait : timeout);

        if (Refusal(transmission) is { } refusal)
        {
            transmission.End(refusal, default);
            return;
        }

        transmission.Allowance.OwnCalls += transmission.Kind == RecordKind.Call ? 1 : 0;

        if (!TryRoute(transmission))
        {
            if (messenger.Backpressure.TryReserve(transmission))
            {
                transmission.Unrouted = _unrouted.AddLast(transmission);
            }
            else
            {
                End(transmission, messenger.Backpressure.TooMuchWaits());
            }
        }

        if (!transmission.HasEnded)
        {
            transmission.Serial = ++_lastSerial;
            _pending.Add(transmission);
            state.WakeAt(transmission.Deadline);
        }
    }

    public void SetDeadline(Transmission transmission, long deadline)
    {
        var isPending = transmission.Serial != 0 && _pending.Remove(transmission);
        transmission.Deadline = deadline;

        if (isPending)
        {
            _pending.Add(transmission);
            state.WakeAt(deadline);
        }
    }

    /// <summary>Cancels a transmission. The subscribers that a publish has not reached get a gap.</summary>
    public void Cancel(Transmission transmission, Exception reason)
    {
        messenger.Calls.WithdrawCall(transmission);
        End(transmission, reason);
    }

    /// <summary>Starts the timeouts of the sends that have waited for the join, and routes the waiting transmissions.</summary>
    public void BeginTimeouts()
    {
        foreach (var transmission in _unrouted.Where(one => one.Kind == RecordKind.Sent))
        {
            SetDeadline(transmission, state.Clock.After(transmission.Timeout!.Value));
        }

        RouteWaiting();
    }

    public void End(Transmission transmission, Exception? failure, ReadOnlyMemory<byte> reply = default)
    {
        if (transmission.HasEnded)
        {
            return;
        }

        foreach (var node in transmission.Waiters?.ToArray() ?? [])
        {
            var isMissed = transmission.Kind == RecordKind.Published;
            node.Value.Lane.Remove(node, isMissed);

            if (isMissed)
            {
                state.Telemetry.Dropped(transmission.Name);
            }
        }

        if (transmission.Serial != 0)
        {
            _pending.Remove(transmission);
        }

        transmission.Unrouted?.List?.Remove(transmission.Unrouted);
        messenger.Backpressure.Release(transmission);
        CallTable.UncountCall(transmission);
        transmission.End(failure, reply);
    }

    /// <summary>Publishes a message that has waited for the join, although the member has not joined.</summary>
    public void PublishNow(Transmission transmission)
    {
        _unrouted.Remove(transmission.Unrouted!);
        messenger.Publications.Publish(transmission);
    }

    public void RouteWaiting()
    {
        _awaitsGossip = false;

        foreach (var transmission in _unrouted.ToArray())
        {
            if (!transmission.HasEnded && TryRoute(transmission))
            {
                transmission.Unrouted!.List?.Remove(transmission.Unrouted);
                transmission.RouteBy = null;
            }
        }
    }

    public static bool Receives(Peer peer, string name) =>
        peer.Offer.SpeaksChannels && peer.Offer.Subscriptions.ContainsKey(name);

    public void Expire()
    {
        if (_awaitsGossip)
        {
            RouteWaiting();
        }

        while (_pending.Min is { } transmission && state.Now >= transmission.Deadline)
        {
            if (transmission is { Kind: RecordKind.Published, Waiters.Count: > 0 })
            {
                messenger.SlowSubscribers.OnDeadline(transmission);
            }
            else
            {
                Cancel(transmission, MessageErrors.Timeout(transmission, state.HasJoined));
            }
        }

        state.WakeAt(_pending.Min?.Deadline ?? MemberClock.Never);
    }

    private Exception? Refusal(Transmission transmission) =>
        transmission.Kind switch
        {
            _ when state.IsStopping => GracefulStop.StoppedError(),
            RecordKind.Call when transmission.Allowance.OwnCalls >= transmission.Allowance.MaxCalls =>
                MessageErrors.Limit(nameof(state.Options.MaxCallsInFlight), transmission.Allowance.MaxCalls),
            RecordKind.Published => messenger.Publications.TryAddPublication(transmission.Name),
            _ => null,
        };

    private bool WaitsForJoin(Transmission transmission) =>
        !state.HasJoined || (state.Admission == AdmissionOutcome.Pending && LacksAdmission(transmission));

    /// <summary>
    /// Whether a publish could succeed without reaching a cluster that runs elsewhere. A send or a call fails if its receiver is unknown, and a feature
    /// repairs its own gaps.
    /// </summary>
    private bool LacksAdmission(Transmission transmission) =>
        state.Admission != AdmissionOutcome.Admitted
        && transmission.Kind == RecordKind.Published
        && !messenger.Publications.IsOfFeature(transmission.Name);

    /// <summary>Hands a transmission to its receivers, or fails it. Returns false if the transmission must wait until more is known of the cluster.</summary>
    private bool TryRoute(Transmission transmission)
    {
        if (state.Own is { HasMessages: false })
        {
            End(transmission, MessageErrors.NotSupported());
            return true;
        }

        if (WaitsForJoin(transmission))
        {
            return false;
        }

        if (LacksAdmission(transmission) && !messenger.Publications.HasSubscribers(transmission.Name))
        {
            End(transmission, GracefulStop.StoppedError());
            return true;
        }

        if (transmission.Kind == RecordKind.Published)
        {
            messenger.Publications.Publish(transmission);
            return true;
        }

        var peer = FindReceiver(transmission.Target, transmission.Name);

        if (peer is not null && ChannelTable.IsPresent(peer) && Receives(peer, transmission.Name))
        {
            SendTo(peer, transmission);
            return true;
        }

        transmission.RouteBy ??= state.Clock.After(GossipTime);
        var isGone = peer is not null && !ChannelTable.IsPresent(peer) && transmission.Target.Name is null;

        if (!isGone && state.Now < Math.Min(transmission.RouteBy.Value, transmission.Deadline))
        {
            _awaitsGossip = true;
            state.WakeAt(transmission.RouteBy.Value);
            return false;
        }

        End(
            transmission,
            peer is null ? MessageErrors.UnknownMember(transmission)
                : ChannelTable.IsPresent(peer) ? MessageErrors.NoReceiver(peer, transmission.Name)
                : MessageErrors.MemberGone(peer, "is down or has left")
        );
        return true;
    }

    private Peer? FindReceiver(MessageTarget target, string name) =>
        target.Name is null
            ? state.Peers.Find(target.Identity!.Value)
            : state
                .Peers.Named(target.Name)
                .MaxBy(peer =>
                    (
                        ChannelTable.IsPresent(peer),
                        Receives(peer, name),
                        peer.Standing == Standing.Active,
                        peer.Identity.Generation
                    )
                );

    private void SendTo(Peer peer, Transmission transmission)
    {
        if (
            peer != state.Self
            && peer.Channel?.Connection is null
            && !messenger.Connections.HasRoomForConnection
        )
        {
            End(
                transmission,
                MessageErrors.Limit(nameof(state.Options.MaxConnections), state.Options.MaxConnections)
            );
            return;
        }

        messenger.Backpressure.Enqueue(messenger.Channels.ChannelTo(peer), transmission);
        messenger.Backpressure.EndIfAccepted(transmission);
    }
}
