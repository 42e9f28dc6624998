using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>R27.3, R27.5: counts and reports reach their owner, also if they need several messages or pass another instance.</summary>
public sealed class HandoverTests : LimitedCluster
{
    private static readonly LimitRule Once = LimitRule.OfWindow(1, TimeSpan.FromHours(1), 1);

    [Theory, InlineData(60), InlineData(1_500), InlineData(15_000)]
    [Trait("Tier", "Slow")]
    public void R27_3_No_spent_key_is_granted_again_after_two_of_three_instances_have_stopped_together(
        int size
    )
    {
        var keys = Enumerable.Range(0, size).Select(number => $"{number}").ToList();
        Assert.Equal(size, GrantedAtOnce(keys, All[2]));

        All[0].Process.Stop();
        All[1].Process.Stop();
        Cluster.Within(5, () => Cluster.Running.Length == 1);

        Assert.Equal(0, GrantedAtOnce(keys, All[2]));
    }

    [Fact]
    public void R27_3_The_only_instance_hands_its_counts_to_a_replacement_that_has_just_become_healthy()
    {
        All[1..].ForEach(one => one.Process.Stop());
        Cluster.Run(5);
        Assert.Equal(5, Granted(5, Five, "key", All[0]));
        var heir = new VirtualLimits(Cluster.Add(null, All[0].Machine));
        Cluster.Happened = () =>
        {
            if (heir.Process.IsReady && !All[0].Process.IsStopping)
            {
                All[0].Process.Stop();
            }
        };

        Cluster.Within(1, () => !All[0].Process.IsRunning);

        Assert.Equal(0, Granted(5, Five, "key", heir));
    }

    [Fact]
    public void R27_3_A_count_that_reaches_an_instance_that_is_not_its_owner_is_passed_on()
    {
        var key = All[0].OwnedKey(Five, All);
        PermitUse[] counts = [new(VirtualLimits.KeyOf(Five, key), Five, 3, 0, 0)];
        var handover = new Handover(LimitRole.Owner, LimitRole.Owner, counts) { IsLast = true };

        All[1].Driver.Send(All[2].Machine.Identity, LimitCodec.Write(handover));
        Cluster.Run(0.02);

        Assert.Equal(2, Granted(5, Five, key));
    }

    [Fact]
    public void R27_3_An_instance_that_stops_waits_for_the_answers_to_its_open_requests()
    {
        var key = All[0].OwnedKey(Five, All);
        Assert.Equal(5, Granted(5, Five, key, All[0]));
        All[0].Process.Pause(0.03);

        // The second request waits for the call of the first, so its answer comes after the confirmation of the guest.
        All[1].Acquire(Once, All[0].OwnedKey(Once, All));
        var second = All[1].Acquire(Five, key);
        All[1].Process.Stop();

        Assert.False(IsGranted(second));
        Cluster.Within(0.1, () => !All[1].Process.IsRunning);
    }

    [Fact]
    public void R27_5_More_releases_than_one_call_holds_all_reach_their_owners_at_once()
    {
        var one = LimitRule.OfConcurrency(1);
        var keys = Enumerable.Range(0, 4 * LimitCodec.MaxItems).Select(number => $"{number}").ToList();
        var held = keys.ConvertAll(key => All[0].Acquire(one, key));
        Assert.Equal(keys.Count, held.Count(IsGranted));

        held.ForEach(All[0].Release);
        Cluster.Run(0.05);

        Assert.Equal(keys.Count, keys.ConvertAll(key => All[1].Acquire(one, key)).Count(IsGranted));
    }

    private int GrantedAtOnce(List<string> keys, VirtualLimits at) =>
        keys.ConvertAll(key => at.Acquire(Once, key)).Count(IsGranted);
}
