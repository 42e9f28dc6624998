using Microsoft.FSharp.Core;
using Swim.Core;
using Swim.Recording.Format;

namespace Swim.CSharp.Tests.Support;

/// <summary>
/// Whether values of the core are the same in all that can be seen of them. Lists and payloads of the core compare
/// by reference; here their contents count.
/// </summary>
internal static class Same
{
    public static void States<TIdentity>(State<TIdentity> expected, State<TIdentity> actual)
    {
        Values(expected.Identity, actual.Identity);
        Values(expected.Incarnation, actual.Incarnation);
        Values(expected.Connection, actual.Connection);
        Values(expected.HasLeft, actual.HasLeft);
        Values(expected.AwaitingActive, actual.AwaitingActive);
        Values(expected.AnnouncesToDown, actual.AnnouncesToDown);
        Values(expected.Token, actual.Token);
        Values(expected.Members.Cursor, actual.Members.Cursor);
        Values(expected.Members.ActiveCount, actual.Members.ActiveCount);
        Sequences(State.allMembers(expected), State.allMembers(actual));
        Values(expected.Tombstones.Count, actual.Tombstones.Count);
        Sequences(State.updatesBacklog(expected), State.updatesBacklog(actual));
        Values(expected.Broadcasts.Count, actual.Broadcasts.Count);
        Values(expected.Probe, actual.Probe);
        Values(expected.PendingReply, actual.PendingReply);
        Values(expected.Random, actual.Random);
        Values(expected.Members.Digest.Total, actual.Members.Digest.Total);
        Values(Progress(expected.Sync), Progress(actual.Sync));
        Shared(expected.Shared, actual.Shared);
    }

    /// <summary>Whether the events are the same; a key is what it answers.</summary>
    public static void Events<TIdentity>(
        Event<TIdentity> expected,
        Event<TIdentity> actual,
        bool withPayloads = true
    )
    {
        Values(EventKinds.Of(expected), EventKinds.Of(actual));

        switch (EventKinds.Of(expected))
        {
            case EventKind.PacketReceived:
            case EventKind.StreamReceived:
                Packets(expected.packet, actual.packet, withPayloads);
                break;
            case EventKind.ApplyMany:
                Sequences(expected.updates.ToArray(), actual.updates.ToArray());
                Values(expected.disseminate, actual.disseminate);
                break;
            case EventKind.BroadcastAccepted:
                Payloads(expected.payload, actual.payload, withPayloads);
                break;
            case EventKind.Share:
                Values((expected.itemKind, expected.name), (actual.itemKind, actual.name));
                Payloads(expected.content, actual.content, withPayloads);
                break;
            case EventKind.AnswerEvent:
                Values(Subject(expected.asked!), Subject(actual.asked!));
                Payloads(expected.content, actual.content, withPayloads);
                break;
            default:
                Values(expected, actual);
                break;
        }
    }

    /// <summary>Whether the effects are the same, in the same order.</summary>
    public static void Effects<TIdentity>(
        IReadOnlyList<Effect<TIdentity>> expected,
        IReadOnlyList<Effect<TIdentity>> actual,
        bool withPayloads
    )
    {
        Values(expected.Count, actual.Count);

        foreach (var pair in expected.Zip(actual))
        {
            switch (pair)
            {
                case (Effect<TIdentity>.Send left, Effect<TIdentity>.Send right):
                    Packets(left.Item, right.Item, withPayloads);
                    break;
                case (Effect<TIdentity>.OfferBroadcast left, Effect<TIdentity>.OfferBroadcast right):
                    Values(left.sender, right.sender);
                    Payloads(left.payload, right.payload, withPayloads);
                    break;
                case (Effect<TIdentity>.Deliver left, Effect<TIdentity>.Deliver right):
                    Items([left.Item], [right.Item], withPayloads);
                    break;
                default:
                    Values(pair.First, pair.Second);
                    break;
            }
        }
    }

    private static (
        SyncPhase,
        ulong,
        FSharpValueOption<TIdentity>,
        PacketChannel,
        bool,
        ulong,
        bool
    ) Progress<TIdentity>(SyncProgress<TIdentity> sync) =>
        (sync.Phase, sync.Sequence, sync.Peer, sync.Channel, sync.IsJoining, sync.Digest, sync.HasLearned);

    private static void Shared<TIdentity>(
        SharedKnowledge<TIdentity> expected,
        SharedKnowledge<TIdentity> actual
    )
    {
        Values(expected.Clock, actual.Clock);
        Values(expected.Metadata.IsSome, actual.Metadata.IsSome);
        Values(expected.Items.Digest.Total, actual.Items.Digest.Total);
        Sequences(Items(expected), Items(actual));
        Values(expected.Queue.Count, actual.Queue.Count);
    }

    private static IEnumerable<object> Items<TIdentity>(SharedKnowledge<TIdentity> shared) =>
        Enumerable.Range(0, shared.Items.Count).Select(position => Subject(shared.Items[position]));

    private static object Subject<TIdentity>(SharedItem<TIdentity> item) =>
        (item.Kind, item.Key, item.Owner, item.Version);

    private static void Items<TIdentity>(
        IReadOnlyList<SharedItem<TIdentity>> expected,
        IReadOnlyList<SharedItem<TIdentity>> actual,
        bool withPayloads
    )
    {
        Sequences(expected.Select(Subject), actual.Select(Subject));

        foreach (var (left, right) in expected.Zip(actual))
        {
            Values(left.Length, right.Length);
            Payloads(left.Content, right.Content, withPayloads);
        }
    }

    private static void Packets<TIdentity>(
        in Packet<TIdentity> expected,
        in Packet<TIdentity> actual,
        bool withPayloads
    )
    {
        Values(expected.Header, actual.Header);
        Sequences(expected.Updates.ToArray(), actual.Updates.ToArray());
        Values(expected.Digest, actual.Digest);
        Values(expected.Sync, actual.Sync);
        Values(expected.Channel, actual.Channel);
        Items(expected.Items, actual.Items, withPayloads);
        Values(expected.Broadcasts.Count, actual.Broadcasts.Count);

        foreach (var (left, right) in expected.Broadcasts.Zip(actual.Broadcasts))
        {
            Payloads(left, right, withPayloads);
        }
    }

    // Without payloads zeros stand for them, which are as long.
    private static void Payloads(
        ReadOnlyMemory<byte> expected,
        ReadOnlyMemory<byte> actual,
        bool withPayloads
    ) => Sequences(withPayloads ? expected.ToArray() : new byte[expected.Length], actual.ToArray());

    // Assert.Equal compares by reflection, which takes longer than the steps that are compared.
    private static void Values<T>(T expected, T actual)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
        {
            Assert.Equal(expected, actual);
        }
    }

    private static void Sequences<T>(IEnumerable<T> expected, IEnumerable<T> actual)
    {
        if (!expected.SequenceEqual(actual))
        {
            Assert.Equal(expected, actual);
        }
    }
}
