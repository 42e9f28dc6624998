using Swim.Simulation;
using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>R27.5: permits of a concurrency limiter that are taken or released while their key gets another owner.</summary>
public sealed class MovingPermitsTests : LimitedCluster
{
    private static readonly LimitRule One = LimitRule.OfConcurrency(1);
    private static readonly LimitRule Six = LimitRule.OfConcurrency(6);

    [Theory, InlineData(1), InlineData(6)]
    public void R27_5_A_number_that_a_former_owner_passes_on_does_not_replace_a_grant(int outdated)
    {
        var key = All[0].OwnedKey(Six, All);
        Assert.Equal(4, Granted(4, Six, key, All[1]));

        PassOn(key, outdated);

        Assert.Equal(2, Granted(6, Six, key, All[2]));
    }

    [Fact]
    public void R27_5_Of_two_numbers_that_are_passed_on_the_later_counts_whatever_their_ages()
    {
        var key = All[0].OwnedKey(Six, All);

        PassOn(key, permits: 4);
        PassOn(key, permits: 1, age: TimeSpan.TicksPerSecond);

        Assert.Equal(5, Granted(6, Six, key, All[2]));
    }

    [Fact]
    public void R27_5_A_report_to_a_new_owner_includes_a_grant_whose_answer_is_under_way()
    {
        var key = KeyThatMovesFromFirstToLast(Six);
        Assert.Equal(1, Granted(1, Six, key, All[1]));
        Delay(from: All[0], to: All[1], milliseconds: 60);
        var late = All[1].Acquire(Six, key, permits: 4);
        Cluster.Run(0.01);

        // The holder learns of the change ahead of the answer, as it does when a new instance says that it is an owner.
        using (var scope = All[1].Driver.Enter())
        {
            var guest = new Handover(LimitRole.Guest, LimitRole.Owner, []) { IsLast = true };
            Private.Read<CountHandover>(scope.Extension, "_handover").Receive(All[0].Machine.Identity, guest);
        }

        All[0].Process.Stop();
        Cluster.Run(0.02);

        Assert.Null(late.Result);
        Assert.Equal(1, Granted(6, Six, key, All[2]));
        Assert.True(IsGranted(late));
    }

    [Fact]
    public void R27_5_A_last_release_that_reaches_a_former_owner_frees_its_permit()
    {
        var key = KeyThatMovesFromFirstToLast(One);
        var held = All[1].Acquire(One, key);
        Assert.True(IsGranted(held));
        Delay(from: All[1], to: All[0], milliseconds: 20);

        All[1].Release(held);
        All[0].Process.Stop();
        Cluster.Run(0.1);

        Assert.Equal(1, Granted(2, One, key, All[2]));
    }

    [Fact]
    public void R27_5_A_question_that_a_former_owner_has_not_granted_is_counted_only_once()
    {
        var key = KeyThatMovesFromFirstToLast(Six);
        Assert.Equal(1, Granted(1, Six, key, All[1]));
        Delay(from: All[1], to: All[0], milliseconds: 20);

        var late = All[1].Acquire(Six, key, permits: 2);
        All[0].Process.Stop();

        Assert.True(IsGranted(late));
        Assert.Equal(3, Granted(6, Six, key, All[2]));
    }

    [Fact]
    public void R27_5_Held_permits_are_reported_as_soon_as_the_crash_of_their_owner_is_known()
    {
        var key = KeyThatMovesFromFirstToLast(Six);
        Assert.Equal(4, Granted(4, Six, key, All[1]));

        // The first renewal is sent within this time, so the next is not due before the crash is known.
        Cluster.Run(0.3);
        All[0].Machine.Crash();
        Cluster.Within(2, () => All[1..].TrueForAll(one => one.Driver.Shared.Instances == 2));
        Cluster.Run(0.02);

        Assert.Equal(2, Granted(6, Six, key, All[2]));
    }

    [Fact]
    public void R27_5_An_owner_frees_the_permits_of_a_stopped_instance_that_had_left_before_its_start()
    {
        All[2].Process.Stop(finishSeconds: 4);
        Cluster.Run(0.5);
        var newcomer = new VirtualLimits(Cluster.Add(null, All[0].Machine));
        Cluster.Run(2.5);
        var key = newcomer.OwnedKey(One, [All[0], All[1], newcomer]);
        Assert.Equal(1, Granted(1, One, key, All[2]));
        Assert.Equal(0, Granted(1, One, key, All[0]));

        Cluster.Within(2, () => !All[2].Process.IsRunning);
        Cluster.Run(0.3);

        Assert.Equal(1, Granted(1, One, key, All[0]));
    }

    /// <summary>The last instance hands the first a number of permits that the second is said to hold.</summary>
    private void PassOn(string key, int permits, long age = 0)
    {
        var holder = LimitPeer.IdOf(All[1].Machine.Identity);
        PermitUse[] counts = [new(VirtualLimits.KeyOf(Six, key), Six, permits, age, holder)];
        var handover = new Handover(LimitRole.Owner, LimitRole.Owner, counts) { IsLast = true };
        All[2].Driver.Send(All[0].Machine.Identity, LimitCodec.Write(handover));
        Cluster.Run(0.02);
    }

    /// <summary>Returns a key of the first instance, which the last one gets when the first stops.</summary>
    private string KeyThatMovesFromFirstToLast(LimitRule rule)
    {
        var keys = Enumerable.Range(0, 1000).Select(number => $"{number}");
        return keys.First(key => OwnerAmong(All, key) == All[0] && OwnerAmong(All[1..], key) == All[2]);

        VirtualLimits OwnerAmong(List<VirtualLimits> instances, string key)
        {
            var roster = new OwnerRoster
            {
                Self = new(instances[0].Machine.Identity) { Role = LimitRole.Owner },
            };
            instances[1..]
                .ForEach(one => roster.Peers.FindOrAdd(one.Machine.Identity)!.Role = LimitRole.Owner);
            roster.Assign();
            var owner = roster.OwnerOf(VirtualLimits.KeyOf(rule, key))!;
            return instances.Single(one => one.Machine.Identity == owner.Identity);
        }
    }

    private void Delay(VirtualLimits from, VirtualLimits to, int milliseconds)
    {
        var delay = TimeSpan.FromMilliseconds(milliseconds);
        var slow = new Quality(Latency.NewUniform(delay, delay), 0, null, 0, 0, TimeSpan.Zero, 0);
        Cluster.Network.SetLink(from.Machine.Number, to.Machine.Number, slow);
    }
}
