namespace Swim.Host;

/// <content>The subscriptions of this member: their queues, their readiness and their marks (R20.4 to R20.7).</content>
internal sealed partial class Messenger
{
    // How often the senders to a full queue get credit for what was read.
    private const long GrantPeriod = 100 * TimeSpan.TicksPerMillisecond;

    private const long MaxExcess = 1L << 30;

    private readonly Dictionary<string, Inbox> _inboxes = new(StringComparer.Ordinal);
    private uint _lastSerial;

    /// <param name="name">The name or topic.</param>
    /// <param name="owner">Who uses it.</param>
    /// <param name="wake">Wakes the reader. It must not block, nor run the reader.</param>
    /// <exception cref="SwimMessageException">The offer has no room for another name.</exception>
    public Subscriber Subscribe(string name, NameOwner owner, Action wake)
    {
        if (_isStopping)
        {
            throw StoppedError();
        }

        var isNew = !_inboxes.TryGetValue(name, out var inbox);

        if (inbox is null)
        {
            if (LackOfRoomInOffer(name, _inboxes.Count, "subscribed names") is { } lack)
            {
                throw lack;
            }

            var allowance = owner == NameOwner.Application ? _application : Allowance.ForFeature(options);
            inbox = _inboxes[name] = new Inbox(name, ++_lastSerial, owner, allowance, _clock);
        }

        var subscriber = new Subscriber(inbox, options.QueueBytes, wake);
        inbox.Subscribers.Add(subscriber);

        if (isNew)
        {
            foreach (var peer in _peers.PublishersOf(name))
            {
                ExpectPublisher(peer, inbox);
            }

            Declare();
        }

        CheckReady(inbox);
        return subscriber;
    }

    /// <summary>Ends a subscription. What it has not read is dropped, and the calls among that fail.</summary>
    public void Unsubscribe(Subscriber subscriber)
    {
        var inbox = subscriber.Inbox;

        if (!inbox.Subscribers.Remove(subscriber))
        {
            return;
        }

        subscriber.End();

        while (subscriber.Take() is { } message)
        {
            if (message.Call is { } call)
            {
                Reply(call, ChannelRecords.Reply(call.Id, CallOutcome.NoReceiver, []));
            }
        }

        if (inbox.Subscribers.Count == 0)
        {
            _inboxes.Remove(inbox.Name);

            foreach (var channel in Channels)
            {
                channel.Started.Remove(inbox.Name);
            }
        }

        if (!IsClosed)
        {
            ResumeIfRoom(inbox);

            if (inbox.Subscribers.Count == 0)
            {
                Declare();
            }
        }
    }

    /// <summary>The next message or mark; null if there is none now. Calls whose callers no longer wait are left out.</summary>
    public SwimMessage? Take(Subscriber subscriber)
    {
        SwimMessage? message;

        do
        {
            message = subscriber.Take();
        } while (message?.Call is { HasEnded: true });

        if (subscriber.Inbox.Paused.Count > 0 && !IsClosed)
        {
            ResumeIfRoom(subscriber.Inbox);
        }

        return message;
    }

    /// <summary>R20.7: for how long it is not certain that the reader has handled all messages of the slowest publisher.</summary>
    public TimeSpan UnconfirmedTime(Subscriber subscriber)
    {
        if (subscriber.ReadyAt is not { } readyAt || subscriber.HasEnded)
        {
            return TimeSpan.MaxValue;
        }

        var oldest = Math.Min(subscriber.Inbox.ConfirmedAt(), subscriber.HandledUntil);
        return TimeSpan.FromTicks(Now - Math.Max(oldest, readyAt));
    }

    /// <summary>Pings the publishers of a subscription now, and not with the next status.</summary>
    public void RequestConfirmation(Subscriber subscriber)
    {
        foreach (var channel in subscriber.Inbox.Sources.Keys.Where(one => one.IsConnected).ToList())
        {
            channel.IsPingDue = channel.Started.Count > 0;
            SendStatus(channel);
        }
    }

    /// <summary>A process that is down can be reached again as soon as it connects, and no change of membership tells of that.</summary>
    private void TellOfReturn(Peer peer)
    {
        foreach (var inbox in _inboxes.Values.Where(inbox => Receives(peer, inbox.Name)))
        {
            inbox.Subscribers.ForEach(subscriber => subscriber.CountReturn());
        }
    }

    private void ExpectPublisher(Peer peer, Inbox inbox)
    {
        if (IsPresent(peer) && peer.Offer.SpeaksChannels)
        {
            AddPublisher(ChannelTo(peer), inbox);
        }
    }

    private void AddPublisher(PeerChannel channel, Inbox inbox)
    {
        if (!inbox.Sources.GetValueOrDefault(channel).IsPublisher)
        {
            inbox.Sources[channel] = new InboxSource(Now, IsPublisher: true);
        }
    }

    private void CheckReady(Inbox inbox)
    {
        if (_own is { HasPort: false })
        {
            inbox.Subscribers.ForEach(subscriber => subscriber.Ready.TrySetResult(MessageErrors.NoPort()));
        }
        else if (
            _hasJoined
            && inbox.Subscribers.Exists(subscriber => subscriber.ReadyAt is null)
            && inbox.Sources.All(source =>
                !source.Value.IsPublisher || source.Key.Started.Contains(inbox.Name)
            )
        )
        {
            inbox.Subscribers.ForEach(subscriber => subscriber.BecomeReady(Now));
        }
    }

    private void TakeStarted(PeerChannel channel, Inbox inbox, ulong serial, ulong ticksSinceMissed)
    {
        AddPublisher(channel, inbox);

        // The record has been under way for some time, so the last message that went out without us is at least that old.
        foreach (var subscriber in inbox.Subscribers)
        {
            if (subscriber.ReadyAt is { } readyAt && ticksSinceMissed <= (ulong)(Now - readyAt))
            {
                subscriber.AddGap(channel.Peer.Identity, null);
            }
        }

        if (serial == inbox.Serial)
        {
            channel.Started.Add(inbox.Name);

            if (!channel.IsLocal)
            {
                channel.IsPingDue = true;
                SendStatus(channel);
            }

            CheckReady(inbox);
        }
    }

    /// <summary>The process stays a publisher of the topic, but one that no longer vouches for this subscription.</summary>
    private void TakeEnded(PeerChannel channel, Inbox? inbox)
    {
        if (inbox is not null)
        {
            AddPublisher(channel, inbox);
            channel.Started.Remove(inbox.Name);
        }
    }

    private void Deliver(PeerChannel channel, Inbox inbox, TraceHeaders trace, ReadOnlySpan<byte> payload)
    {
        var sender = channel.Peer.Identity;
        var message = new SwimMessage(SwimMessageKind.Message, inbox.Name, sender, Copy(payload))
        {
            Trace = trace,
        };
        inbox.Sources.TryAdd(channel, new InboxSource(Now, IsPublisher: false));

        foreach (var subscriber in inbox.Subscribers)
        {
            if (IsOverflowing(subscriber))
            {
                subscriber.AddGap(sender, 1);
                telemetry.Dropped(inbox.Name);
            }
            else
            {
                subscriber.Add(message);
            }
        }

        PauseIfFull(channel, inbox);
    }

    private void TakeGap(PeerChannel channel, Inbox inbox, long? count)
    {
        inbox.Sources.TryAdd(channel, new InboxSource(Now, IsPublisher: false));
        inbox.Subscribers.ForEach(subscriber => subscriber.AddGap(channel.Peer.Identity, count));
    }

    /// <summary>Tells the subscribers that a process sends to that it is gone.</summary>
    private void MarkEnd(PeerChannel channel, bool isFarewell)
    {
        foreach (var inbox in _inboxes.Values)
        {
            if (!inbox.Sources.TryGetValue(channel, out var source))
            {
                continue;
            }

            // A publisher that never learned of the subscription cannot vouch for it.
            var isWhole = isFarewell && (!source.IsPublisher || channel.Started.Contains(inbox.Name));
            var kind = isWhole ? SwimMessageKind.Farewell : SwimMessageKind.Vanished;
            var mark = new SwimMessage(kind, inbox.Name, channel.Peer.Identity, default)
            {
                HasSenderEnded = isFarewell || channel.HasPeerEnded,
                HasSenderSaidFarewell = isFarewell,
            };
            inbox.Subscribers.ForEach(subscriber => subscriber.Add(mark));

            // Only now, because the process must count as unconfirmed until the reader has handled the mark.
            inbox.Sources.Remove(channel);
            CheckReady(inbox);
        }
    }

    /// <summary>
    /// What a sender has under way when it is asked to wait still arrives: its buffer, and one message more. Only a sender with a far larger
    /// buffer than ours, or one that ignores the request, exceeds what is allowed here.
    /// </summary>
    private bool IsOverflowing(Subscriber subscriber)
    {
        var underWay = (long)options.BufferBytes + MessagingOptions.MaxPayloadBytes;
        return subscriber.Excess >= Math.Min((subscriber.Inbox.Paused.Count + 8) * underWay, MaxExcess);
    }

    private void PauseIfFull(PeerChannel channel, Inbox inbox)
    {
        if (inbox.IsFull && inbox.Paused.Add(channel))
        {
            channel.FullHere[inbox.Name] = 0;
            SendStatus(channel);
        }
    }

    private void ResumeIfRoom(Inbox inbox)
    {
        if (inbox.IsFull)
        {
            GrantCredit(inbox);
            return;
        }

        var paused = inbox.Paused.ToList();
        inbox.Paused.Clear();

        foreach (var channel in paused)
        {
            channel.FullHere.Remove(inbox.Name);
            SendStatus(channel);
        }
    }

    /// <summary>
    /// Lets the senders to a full queue send half as much as was read. So the queue shrinks, and sends keep completing at the pace of a slow
    /// reader, which may need minutes for half of its queue.
    /// </summary>
    private void GrantCredit(Inbox inbox)
    {
        if (Now - inbox.GrantedAt < GrantPeriod || inbox.Paused.Count == 0)
        {
            return;
        }

        var full = inbox.Subscribers.FindAll(subscriber => subscriber.IsFull);
        var credit = full.Min(subscriber => subscriber.FreedBytes) / 2 / inbox.Paused.Count;

        if (credit == 0)
        {
            return;
        }

        inbox.GrantedAt = Now;
        full.ForEach(subscriber => subscriber.FreedBytes = 0);

        foreach (var channel in inbox.Paused.ToList())
        {
            channel.FullHere[inbox.Name] += credit;
            SendStatus(channel);
        }
    }
}
