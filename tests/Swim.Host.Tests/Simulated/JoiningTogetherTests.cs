namespace Swim.Host.Tests.Simulated;

/// <summary>R16.4: members that start at the same moment.</summary>
public sealed class JoiningTogetherTests
{
    private static readonly SwimNodeOptions Tagged = Defaults with
    {
        Tags = new Dictionary<string, string> { ["service"] = "shop" },
    };

    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void R16_4_Newcomers_that_meet_each_other_first_have_joined_only_when_they_know_the_metadata_of_the_others()
    {
        var old = _cluster.Form(3, Tagged);
        var newcomers = StartTwo(Tagged, old);

        foreach (var newcomer in newcomers)
        {
            Run(until: () => newcomer.Process.Context.View.Phase == MemberPhase.Joined);
            Assert.All(
                old,
                other => Assert.True(newcomer.Member.Snapshot.TryGetMetadata(other.Identity, out _))
            );
        }
    }

    [Fact]
    public void R16_4_Members_without_metadata_wait_for_none()
    {
        var newcomers = StartTwo(Defaults, []);

        _cluster.Run(0.1);

        Assert.All(newcomers, one => Assert.Equal(MemberPhase.Joined, one.Process.Context.View.Phase));
    }

    [Fact]
    public void R16_4_A_newcomer_that_meets_an_older_member_first_waits_for_no_metadata()
    {
        var old = _cluster.Form(2);
        var newcomer = _cluster.Start(Tagged, old);

        _cluster.Run(0.1);

        Assert.Equal(MemberPhase.Joined, newcomer.Process.Context.View.Phase);
    }

    private VirtualMachine[] StartTwo(SwimNodeOptions options, VirtualMachine[] old)
    {
        var first = _cluster.Add(options, old);
        var second = _cluster.Add(options, [first, .. old]);
        first.Options = first.Options with { Seeds = [second.Seed, .. first.Options.Seeds] };
        return [first.Start(), second.Start()];
    }

    private void Run(Func<bool> until)
    {
        for (var steps = 0; !until(); steps++)
        {
            Assert.InRange(steps, 0, 2500);
            _cluster.Run(0.001);
        }
    }
}
