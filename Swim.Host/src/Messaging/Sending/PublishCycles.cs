namespace Swim.Host;

/// <summary>
/// Frees handlers that publish to each other while their queues are full (R20.5). Skipping only the subscriber that has timed out is not enough,
/// because each freed handler reads one message and then waits for the next subscriber. So a member that seems to be in such a cycle waits for no
/// full queue of the topic for a while.
/// </summary>
internal sealed class PublishCycles(Messenger messenger, MessengerState state)
{
    /// <summary>
    /// The time without progress after which a publish looks for a cycle. The time is shorter than the publish's wait, so that all members of the
    /// cycle notice it before the first timeout lets a handler read again.
    /// </summary>
    public static long DetectionTicks(TimeSpan wait) => wait.Ticks / 10 * 9;

    /// <summary>
    /// Handles a publish that has made no progress for <see cref="DetectionTicks"/>. A reader of this member that has left its messages unread for
    /// as long may be the one that waits for the publish. Returns whether there is such a reader.
    /// </summary>
    public bool Detect(string topic, TimeSpan wait)
    {
        var stuck = Subscribers().Where(one => one.UnreadSince <= state.Now - DetectionTicks(wait)).ToList();

        foreach (var subscriber in stuck)
        {
            subscriber.BlockingTopics.Add(topic);
            subscriber.DrainsUntil = state.Clock.After(wait) + wait.Ticks - DetectionTicks(wait);
        }

        return stuck.Count > 0;
    }

    /// <summary>Whether the publishes of a topic skip a channel's full queue, so that a reader of this member can empty its own queue.</summary>
    public bool Skips(PeerChannel channel, string topic) =>
        channel.CreditFor(topic) is <= 0
        && Subscribers().Any(one => state.Now < one.DrainsUntil && one.BlockingTopics.Contains(topic));

    private IEnumerable<Subscriber> Subscribers() =>
        messenger
            .Subscriptions.Inboxes.Values.Where(inbox => inbox.Owner != NameOwner.Feature)
            .SelectMany(inbox => inbox.Subscribers);
}
