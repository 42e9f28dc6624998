using Ring;

namespace Swim.Partitioning.Tests.RingSample;

/// <summary>The sample's rules for races that a running cluster rarely shows.</summary>
[Trait("Tier", "Slow")]
public sealed class LocalCopiesTests : IAsyncDisposable
{
    private static readonly Entry Old = new("key", "old", 1);
    private static readonly OwnershipMap Map = TestMembers.Create(1).Map();

    private readonly SwimNode _node = TestService.StartNode();
    private readonly GivenOwnership _ownership = new() { Current = Map };
    private readonly LocalCopies _copies;

    public LocalCopiesTests()
    {
        _copies = new LocalCopies(_ownership, _node);
        _copies.Write([Old]);
    }

    [Fact]
    public void A_confirmed_copy_stays_if_the_map_has_changed_since()
    {
        var sent = _copies.Follow(Map);
        _ownership.Current = OwnershipMap.Create([new(_node.Identity)]);

        _copies.Settle(Map, sent);

        Assert.Equal(Old, _copies.Read("key").Entry);
    }

    [Fact]
    public void A_confirmed_copy_stays_if_it_was_overwritten_since()
    {
        var sent = _copies.Follow(Map);
        var newer = new Entry("key", "new", 2);
        _copies.Write([newer, Old]);

        _copies.Settle(Map, sent);

        Assert.Equal([newer], _copies.Follow(Map));
    }

    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(2, 1, true)]
    [InlineData(1, 2, true)]
    public void A_key_that_has_not_moved_is_sent_again_after_a_restart_of_an_owner_or_a_skipped_map(
        ulong generation,
        int epochs,
        bool isSent
    )
    {
        var before = _ownership.Current = OwnershipMap.Create([
            new(_node.Identity),
            new(TestMembers.Identity(0)),
        ]);
        _copies.Settle(before, _copies.Follow(before));
        ChosenMember[] members =
        [
            new(TestMembers.Identity(0, generation), 1, ""),
            new(_node.Identity, 1, ""),
        ];
        var after = new OwnershipMap(
            before.Epoch + epochs,
            before.Fingerprint,
            members,
            -1,
            before.Placement
        );

        Assert.Equal(isSent, _copies.Follow(after).Contains(Old));
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    private sealed class GivenOwnership : IOwnership
    {
        public required OwnershipMap Current { get; set; }

        public NodeIdentity? OwnerOf(KeyHash key) => Current.OwnerOf(key);

        public IReadOnlyList<NodeIdentity> OwnersOf(KeyHash key, int count) => Current.OwnersOf(key, count);

        public bool IsMine(KeyHash key) => Current.IsMine(key);

        public IAsyncEnumerable<OwnershipChange> WatchAsync(CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();
    }
}
