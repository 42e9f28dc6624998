namespace Swim.Partitioning.Tests.Keys;

/// <summary>A map that is made from the one before is the same as one that is made anew, as other members may do.</summary>
[Trait("Tier", "Slow")]
public sealed class RebuildTests
{
    [Fact]
    public void The_way_to_a_set_of_members_has_no_influence()
    {
        var random = new Random(1);
        var pool = TestMembers.Create(10);
        Placement? before = null;

        for (var step = 0; step < 5; step++)
        {
            // Some go, some come, and some change their weight.
            PlacedMember[] members =
            [
                .. pool.Where(_ => random.Next(4) > 0)
                    .Select(member => member with { Weight = random.Next(3) == 0 ? 2 : 1 })
                    .Placed(),
            ];
            var made = RendezvousPlacement.Create(members, before);
            Assert.True(RendezvousPlacement.Create(members).Owners.AsSpan().SequenceEqual(made.Owners));
            before = made;
        }
    }
}
