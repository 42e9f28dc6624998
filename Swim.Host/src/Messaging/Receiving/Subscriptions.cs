using System.Text;

namespace Swim.Host;

/// <summary>
/// The subscriptions of this member: their queues, their readiness, and their marks, which report missing messages or the end of a sender (R20.4,
/// R20.6, R20.7).
/// </summary>
internal sealed class Subscriptions(Messenger messenger, MessengerState state)
{
    private readonly Dictionary<string, Inbox> _inboxes = new(StringComparer.Ordinal);
    private uint _lastSerial;

    public IReadOnlyDictionary<string, Inbox> Inboxes => _inboxes;

    /// <summary>Reads a name, and returns its inbox without allocating a string; null if this member does not subscribe to the name.</summary>
    public Inbox? FindInbox(ref FieldReader reader)
    {
        var bytes = reader.ReadBytes(reader.ReadNumber<ushort>());
        Span<char> name = stackalloc char[SharedItem.MaxKeyLength];
        return
            Encoding.UTF8.TryGetChars(bytes, name, out var length)
            && _inboxes.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name[..length], out var inbox)
            ? inbox
            : null;
    }

    /// <param name="name">The name or topic.</param>
    /// <param name="owner">Who uses the name.</param>
    /// <param name="wake">Wakes the reader. It must not block, nor run the reader.</param>
    /// <exception cref="SwimMessageException">The offer has no room for another name.</exception>
    public Subscriber Subscribe(string name, NameOwner owner, Action wake)
    {
        if (state.IsStopping)
        {
            throw GracefulStop.StoppedError();
        }

        var isNew = !_inboxes.TryGetValue(name, out var inbox);

        if (inbox is null)
        {
            if (messenger.Offer.LackOfRoomInOffer(name, _inboxes.Count, "subscribed names") is { } lack)
            {
                throw lack;
            }

            var allowance = messenger.Calls.AllowanceFor(owner);
            inbox = _inboxes[name] = new Inbox(name, ++_lastSerial, owner, allowance, state.Clock);
        }

        var subscriber = new Subscriber(inbox, state.Options.QueueBytes, wake);
        inbox.Subscribers.Add(subscriber);

        if (isNew)
        {
            foreach (var peer in state.Peers.PublishersOf(name))
            {
                ExpectPublisher(peer, inbox);
            }

            messenger.Offer.Declare();
        }

        CheckReady(inbox);
        return subscriber;
    }

    /// <summary>Ends a subscription. Its unread messages are dropped, and its unread calls fail.</summary>
    public void Unsubscribe(Subscriber subscriber)
    {
        var inbox = subscriber.Inbox;

        if (!inbox.Subscribers.Remove(subscriber))
        {
            return;
        }

        subscriber.End();

        while (subscriber.Dequeue() is { } message)
        {
            if (message.Call is { } call)
            {
                messenger.Calls.Reply(call, ChannelRecords.Reply(call.Id, CallOutcome.NoReceiver, []));
            }
        }

        if (inbox.Subscribers.Count == 0)
        {
            _inboxes.Remove(inbox.Name);

            foreach (var channel in messenger.Channels.All)
            {
                channel.Started.Remove(inbox.Name);
            }
        }

        if (!state.IsClosed)
        {
            messenger.Credit.ResumeIfRoom(inbox);

            if (inbox.Subscribers.Count == 0)
            {
                messenger.Offer.Declare();
            }
        }
    }

    /// <summary>Returns the next message, call or mark; null if the queue is empty. Calls whose callers no longer wait are skipped.</summary>
    public SwimMessage? Read(Subscriber subscriber)
    {
        SwimMessage? message;

        do
        {
            message = subscriber.Dequeue();
        } while (message?.Call is { HasEnded: true });

        if (subscriber.Inbox.Paused.Count > 0 && !state.IsClosed)
        {
            messenger.Credit.ResumeIfRoom(subscriber.Inbox);
        }

        return message;
    }

    /// <summary>R20.7: returns the length of the recent period in which the reader may not have handled all messages of the slowest publisher.</summary>
    public TimeSpan UnconfirmedTime(Subscriber subscriber)
    {
        if (subscriber.ReadyAt is null || subscriber.HasEnded)
        {
            return TimeSpan.MaxValue;
        }

        var oldest = Math.Min(subscriber.Inbox.ConfirmedAt(), subscriber.HandledUntil);
        return TimeSpan.FromTicks(state.Now - oldest);
    }

    /// <summary>
    /// Pings the publishers of a subscription whose last confirmation is too old. The other publishers are not pinged, because one slow member would
    /// otherwise make all members ping each other several times a second.
    /// </summary>
    public void RequestConfirmation(Subscriber subscriber, TimeSpan olderThan)
    {
        var late = subscriber.Inbox.Sources.Keys.Where(one =>
            one.IsConnected && state.Now - one.ConfirmedUntil > olderThan.Ticks
        );

        foreach (var channel in late.ToList())
        {
            messenger.Heartbeats.Send(channel);
        }
    }

    /// <summary>
    /// Tells the subscribers of the names that a process receives that the process is back. They need this, because a process that is down can be
    /// reached again as soon as it connects, and no change of membership reports that.
    /// </summary>
    public void TellOfReturn(Peer peer)
    {
        foreach (var inbox in _inboxes.Values.Where(inbox => Transmissions.Receives(peer, inbox.Name)))
        {
            inbox.Subscribers.ForEach(subscriber => subscriber.CountReturn());
        }
    }

    public void ExpectPublisher(Peer peer, Inbox inbox)
    {
        if (ChannelTable.IsPresent(peer) && peer.Offer.SpeaksChannels)
        {
            AddPublisher(messenger.Channels.ChannelTo(peer), inbox);
        }
    }

    public void CheckAllReady()
    {
        foreach (var inbox in _inboxes.Values)
        {
            CheckReady(inbox);
        }
    }

    public void EndAllSubscribers()
    {
        foreach (var subscriber in _inboxes.Values.SelectMany(inbox => inbox.Subscribers))
        {
            subscriber.End();
        }
    }

    public void OnStarted(PeerChannel channel, Inbox inbox, ulong serial, ulong ticksSinceMissed)
    {
        AddPublisher(channel, inbox);

        // A subscriber gets a gap if the last message that was published without this member may be newer than the subscriber's readiness. The
        // Started record has been in flight for some time, so that message is at least ticksSinceMissed old.
        foreach (var subscriber in inbox.Subscribers)
        {
            if (subscriber.ReadyAt is { } readyAt && ticksSinceMissed <= (ulong)(state.Now - readyAt))
            {
                subscriber.AddGap(channel.Peer.Identity, null);
            }
        }

        if (serial == inbox.Serial)
        {
            channel.Started.Add(inbox.Name);

            if (!channel.IsLocal)
            {
                messenger.Heartbeats.Send(channel);
            }

            CheckReady(inbox);
        }
    }

    /// <summary>
    /// Handles an Ended record. The process stays a publisher of the topic, but its echoes no longer confirm that this subscription has missed
    /// nothing.
    /// </summary>
    public void OnEnded(PeerChannel channel, Inbox? inbox)
    {
        if (inbox is not null)
        {
            AddPublisher(channel, inbox);
            channel.Started.Remove(inbox.Name);
        }
    }

    /// <summary>
    /// Forgets which topics the other end has started, because that end has forgotten the channel. Its echoes confirm no subscription until it starts
    /// the topic again.
    /// </summary>
    public static void ForgetStarted(PeerChannel channel) => channel.Started.Clear();

    public void Deliver(PeerChannel channel, Inbox inbox, TraceHeaders trace, ReadOnlySpan<byte> payload)
    {
        var sender = channel.Peer.Identity;
        var message = new SwimMessage(SwimMessageKind.Message, inbox.Name, sender, RecordReader.Copy(payload))
        {
            Trace = trace,
        };
        inbox.Sources.TryAdd(channel, new InboxSource(state.Now, IsPublisher: false));

        foreach (var subscriber in inbox.Subscribers)
        {
            if (messenger.Credit.IsOverflowing(subscriber))
            {
                subscriber.AddGap(sender, 1);
                state.Telemetry.Dropped(inbox.Name);
            }
            else
            {
                subscriber.Add(message);
            }
        }

        messenger.Credit.PauseIfFull(channel, inbox);
    }

    public void OnGap(PeerChannel channel, Inbox inbox, long? count)
    {
        inbox.Sources.TryAdd(channel, new InboxSource(state.Now, IsPublisher: false));
        inbox.Subscribers.ForEach(subscriber => subscriber.AddGap(channel.Peer.Identity, count));
    }

    /// <summary>Queues a Farewell or Vanished mark for each subscription to which the process at the other end sends.</summary>
    public void MarkEnd(PeerChannel channel, bool isFarewell)
    {
        foreach (var inbox in _inboxes.Values)
        {
            if (!inbox.Sources.TryGetValue(channel, out var source))
            {
                continue;
            }

            // A publisher that never learned of the subscription cannot confirm that nothing is missing, so its farewell counts as Vanished.
            var isWhole = isFarewell && (!source.IsPublisher || channel.Started.Contains(inbox.Name));
            var kind = isWhole ? SwimMessageKind.Farewell : SwimMessageKind.Vanished;
            var mark = new SwimMessage(kind, inbox.Name, channel.Peer.Identity, default)
            {
                HasSenderEnded = isFarewell || channel.HasPeerEnded,
                HasSenderSaidFarewell = isFarewell,
            };
            inbox.Subscribers.ForEach(subscriber => subscriber.Add(mark));

            // The source is removed only after the mark is queued, because the process must count as unconfirmed until the reader has handled the mark.
            inbox.Sources.Remove(channel);
            CheckReady(inbox);
        }
    }

    private void AddPublisher(PeerChannel channel, Inbox inbox)
    {
        if (!inbox.Sources.GetValueOrDefault(channel).IsPublisher)
        {
            inbox.Sources[channel] = new InboxSource(state.Now, IsPublisher: true);
        }
    }

    private void CheckReady(Inbox inbox)
    {
        if (state.Own is { HasMessages: false })
        {
            inbox.Subscribers.ForEach(subscriber =>
                subscriber.Ready.TrySetResult(MessageErrors.NotSupported())
            );
        }
        else if (
            state.HasJoined
            && inbox.Subscribers.Exists(subscriber => subscriber.ReadyAt is null)
            && inbox.Sources.All(source =>
                !source.Value.IsPublisher || source.Key.Started.Contains(inbox.Name)
            )
        )
        {
            inbox.Subscribers.ForEach(subscriber => subscriber.BecomeReady(state.Now));
        }
    }
}
