namespace Swim.Partitioning.Tests.Cluster;

/// <summary>A change says who joined and left, and exactly which keys moved.</summary>
[Trait("Tier", "Slow")]
public sealed class ChangeTests
{
    [Fact]
    public async Task The_first_change_has_all_members_and_each_further_one_what_changed()
    {
        await using var other = TestService.StartNode();
        await using var ofOther = ClusterOwnership.Start(other);
        await using var cluster = TestService.StartNode(other);
        await Deadline.UntilAsync(
            () => cluster.GetMetadata(other.Identity).Traits is { HasOwnership: true },
            () => "the other's ownership is known"
        );
        await using var ownership = ClusterOwnership.Start(cluster);
        await using var changes = ownership.WatchAsync(Deadline.Token).GetAsyncEnumerator(Deadline.Token);

        var first = await changes.NextAsync();
        Assert.Equal((0, 1), (first.Before.Epoch, first.After.Epoch));
        Assert.Equal([cluster.Identity, other.Identity], first.Joined.ToHashSet());
        Assert.True(first.HasMoved("any"));
        Assert.Null(first.Before.OwnerOf("any"));
        Assert.False(first.Before.IsMine("any"));

        await using var third = TestService.StartNode(cluster);
        await using var ofThird = ClusterOwnership.Start(third);
        var joined = await changes.NextAsync();
        Assert.Equal((1, 2), (joined.Before.Epoch, joined.After.Epoch));
        Assert.Equal([third.Identity], joined.Joined);
        Assert.Empty(joined.Left);

        await other.LeaveAsync(Deadline.Token);
        var left = await changes.NextAsync();
        Assert.Equal([other.Identity], left.Left);
        Assert.Empty(left.Joined);
        Assert.Same(left.After, ownership.Current);
    }

    [Fact]
    public async Task A_slow_reader_gets_several_changes_as_one()
    {
        await using var cluster = TestService.StartNode();
        await using var ownership = ClusterOwnership.Start(cluster);
        await using var changes = ownership.WatchAsync(Deadline.Token).GetAsyncEnumerator(Deadline.Token);
        await changes.NextAsync();

        await using var other = TestService.StartNode(cluster);
        await using var ofOther = ClusterOwnership.Start(other);
        await ownership.UntilAsync("two members", map => map.Members.Count == 2);
        await using var third = TestService.StartNode(cluster);
        await using var ofThird = ClusterOwnership.Start(third);
        await ownership.UntilAsync("three members", map => map.Members.Count == 3);

        var both = await changes.NextAsync();
        Assert.Equal((1, 3), (both.Before.Epoch, both.After.Epoch));
        Assert.Equal([other.Identity, third.Identity], both.Joined.ToHashSet());
    }

    [Theory]
    [InlineData(OwnershipStrategy.Rendezvous, 1_000)]
    [InlineData(OwnershipStrategy.BoundedRing, 1)]
    public void The_moved_ranges_are_those_of_the_keys_that_moved(OwnershipStrategy strategy, int least)
    {
        var options = new OwnershipOptions { Strategy = strategy };
        var members = TestMembers.Create(6);
        var before = members.Map(options);
        var after = members.Where((_, place) => place != 3).Map(options);
        var change = new OwnershipChange(before, after);
        var ranges = change.MovedRanges.ToList();
        var starts = ranges.Select(range => range.First).ToArray();
        Assert.True(ranges.Count >= least);

        for (ulong key = 0; key < 2_000; key++)
        {
            var hash = KeyHash.Of(key).Value;
            var found = Array.BinarySearch(starts, hash);
            var range = ranges.ElementAtOrDefault(found < 0 ? ~found - 1 : found);
            var isInside = range.First <= hash && hash <= range.Last;
            Assert.Equal(before.OwnerOf(key) != after.OwnerOf(key), change.HasMoved(key));
            Assert.Equal(change.HasMoved(key), isInside);
            Assert.True(!isInside || (range.From == before.OwnerOf(key) && range.To == after.OwnerOf(key)));
        }
    }

    [Fact]
    public void The_replicas_of_a_key_have_moved_exactly_if_it_has_other_owners()
    {
        var members = TestMembers.Create(6);
        var (all, fewer) = (members.Map(), members[1..].Map());
        var (leave, join) = (new OwnershipChange(all, fewer), new OwnershipChange(fewer, all));
        var keys = Enumerable.Range(0, 200).Select(key => KeyHash.Of((ulong)key)).ToList();

        Assert.Contains(keys, key => leave.HasMoved(key, 3) && !leave.HasMoved(key));
        Assert.All(keys, key =>
        {
            var hadCopy = all.OwnersOf(key, 3).Contains(members[0].Identity);
            Assert.Equal((hadCopy, hadCopy), (leave.HasMoved(key, 3), join.HasMoved(key, 3)));
            Assert.Equal(leave.HasMoved(key), leave.HasMoved(key, 1));
            Assert.True(join.HasMoved(key, 6), "a further replica counts as a move");
        });
        Assert.Throws<ArgumentOutOfRangeException>("count", () => leave.HasMoved("any", 0));
    }

    [Fact]
    public void Replicas_that_only_change_their_order_have_not_moved()
    {
        var change = new OwnershipChange(
            TestMembers.Create(2).Map(),
            TestMembers.Create(2, weight: number => 1 + (9 * number)).Map()
        );
        var key = Enumerable.Range(0, 200).Select(key => KeyHash.Of((ulong)key)).First(change.HasMoved);
        Assert.False(change.HasMoved(key, 2));
    }

    [Fact]
    public void A_member_that_restarts_keeps_its_keys()
    {
        var members = TestMembers.Create(6);
        var restarted = members.ToArray();
        restarted[3] = members[3] with { Identity = TestMembers.Identity(3, generation: 2) };
        var change = new OwnershipChange(members.Map(), restarted.Map());
        Assert.Equal([restarted[3].Identity], change.Joined);
        Assert.Equal([members[3].Identity], change.Left);
        Assert.Empty(change.MovedRanges);
        Assert.False(change.HasMoved("any", 6));
        Assert.Equal(change.Before.Fingerprint, change.After.Fingerprint);
    }

    [Fact]
    public async Task An_ownership_that_begins_or_ends_after_a_leave_counts_from_the_rejoin()
    {
        await using var other = TestService.StartNode();
        await using var ofOther = ClusterOwnership.Start(other);
        await using var cluster = TestService.StartNode(other);
        await cluster.WaitUntilActiveAsync(Deadline.Token);

        await cluster.LeaveAsync(Deadline.Token);
        await using var ownership = ClusterOwnership.Start(cluster);
        await cluster.RejoinAsync(Deadline.Token);
        await ofOther.UntilAsync("two members", map => map.Members.Count == 2);

        await cluster.LeaveAsync(Deadline.Token);
        await ownership.DisposeAsync();
        await cluster.RejoinAsync(Deadline.Token);
        await Deadline.UntilAsync(
            () =>
                other.Members.Count == 1
                && other.GetMetadata(cluster.Identity).Traits is { HasOwnership: false },
            () => "the end of the ownership is known"
        );
    }

    [Fact]
    public async Task A_member_that_left_owns_nothing_and_the_sequence_ends_with_the_member()
    {
        await using var other = TestService.StartNode();
        await using var ofOther = ClusterOwnership.Start(other);
        await using var cluster = TestService.StartNode(other);
        await Deadline.UntilAsync(
            () => cluster.GetMetadata(other.Identity).Traits is { HasOwnership: true },
            () => "the other's ownership is known"
        );
        await using var ownership = ClusterOwnership.Start(cluster);
        await ownership.UntilAsync("two members", map => map.Members.Count == 2);
        Assert.Contains(Enumerable.Range(0, 100), key => ownership.IsMine((ulong)key));

        await cluster.LeaveAsync(Deadline.Token);
        await ownership.UntilAsync("one member", map => map.Members.Count == 1);
        Assert.DoesNotContain(Enumerable.Range(0, 100), key => ownership.IsMine((ulong)key));

        await using var changes = ownership.WatchAsync(Deadline.Token).GetAsyncEnumerator(Deadline.Token);
        await changes.NextAsync();
        await cluster.DisposeAsync();
        Assert.False(await changes.MoveNextAsync().AsTask().Within("the sequence ends"));
    }
}
