using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>R27.3, R27.4, R27.5: what is granted while owners come, go or are silent.</summary>
public sealed class OwnerChangeTests : LimitedCluster
{
    private static readonly LimitRule Thirty = LimitRule.OfWindow(30, TimeSpan.FromHours(1), 1);
    private static readonly LimitRule Six = LimitRule.OfConcurrency(6);

    [Theory, InlineData(1), InlineData(4), InlineData(0)]
    public void A_rolling_restart_keeps_each_count_and_its_time(int segments)
    {
        var minutes = TimeSpan.FromMinutes(2);
        var rule =
            segments == 0 ? LimitRule.OfBucket(5, minutes, 5) : LimitRule.OfWindow(5, minutes, segments);
        var keys = Enumerable.Range(0, 30).Select(number => $"{number}").ToList();
        var began = Cluster.Seconds;
        Assert.All(keys, key => Assert.Equal(3, Granted(3, rule, key)));

        for (var i = 0; i < 3; i++)
        {
            All.Add(new(Cluster.Add(null, All[^1].Machine)));
            Cluster.Run(3);
            All[0].Process.Stop();
            All.RemoveAt(0);
            Cluster.Run(0.1);
        }

        Assert.All(keys, key => Assert.Equal(2, Granted(6, rule, key)));
        Cluster.Run(began + 122 - Cluster.Seconds);
        Assert.All(keys, key => Assert.Equal(5, Granted(6, rule, key)));
        Assert.All(All, one => Assert.Equal(0, one.Report.Limits[0].Shared));
    }

    [Fact]
    public void Counts_that_need_several_messages_all_arrive_before_their_new_owner_counts()
    {
        var one = Thirty with { Limit = 1 };
        var keys = Enumerable.Range(0, 9_000).Select(number => $"{number}").ToList();
        Assert.Equal(9_000, keys.ConvertAll(key => All[0].Acquire(one, key)).Count(IsGranted));

        All[0].Process.Stop();
        var again = keys.Chunk(300)
            .SelectMany(part =>
            {
                Cluster.Run(0.0005);
                return part.Select(key => All[1].Acquire(one, key));
            });

        Assert.Equal(0, again.ToList().Count(IsGranted));
    }

    [Fact]
    public void A_new_instance_grants_no_spent_key_from_the_moment_that_it_knows_another_member()
    {
        var keys = Enumerable.Range(0, 20).Select(number => $"{number}").ToList();
        keys.ForEach(key => Granted(5, Five, key));
        var added = new VirtualLimits(Cluster.Add(null, All[0].Machine));
        List<PermitRequest> requests = [];

        for (var end = Cluster.Seconds + 0.3; Cluster.Seconds < end; Cluster.Run(0.0005))
        {
            if (!added.Process.Context.View.IsSeeking)
            {
                requests.Add(added.Acquire(Five, keys[requests.Count % keys.Count]));
            }
        }

        Assert.NotEmpty(requests);
        Assert.Equal(0, requests.Count(IsGranted));
    }

    [Fact]
    public void A_request_waits_for_the_last_part_of_a_handover()
    {
        var key = All[1].OwnedKey(Five, All);
        var part = new Handover(LimitRole.Owner, LimitRole.Owner, []);
        All[0].Driver.Send(All[1].Machine.Identity, LimitCodec.Write(part));
        Cluster.Run(0.02);
        var request = All[1].Acquire(Five, key);

        PermitUse[] counts = [new(VirtualLimits.KeyOf(Five, key), Five, 5, 0, 0)];
        All[0]
            .Driver.Send(
                All[1].Machine.Identity,
                LimitCodec.Write(part with { Counts = counts, IsLast = true })
            );
        Assert.False(IsGranted(request));
    }

    [Fact]
    public void While_the_owner_is_paused_each_instance_allows_its_local_quota_and_only_the_first_request_waits()
    {
        var key = All[0].OwnedKey(Thirty, All);
        All[0].Process.Pause(2.5);

        Assert.Equal(2, Granted(2, Thirty, key, All[1..]));
        var began = Cluster.Seconds;
        Assert.Equal(18, Granted(60, Thirty, key, All[1..]));
        Assert.Equal(began, Cluster.Seconds);
        Assert.Single(All[1].Process.Log.Entries(401));
        Assert.Equal(1, All[1].Report.SilentOwners);

        // The calls that have timed out may be counted beside the local quotas that replaced them.
        Cluster.Run(4);
        Assert.InRange(Granted(60, Thirty, key), 8, 10);
    }

    [Theory, InlineData(0.2), InlineData(0.3), InlineData(0.9)]
    public void R27_4_An_answer_that_waits_for_the_repetition_of_a_packet_lifts_no_limit(double delay)
    {
        var key = All[0].OwnedKey(Five, All);
        Assert.Equal(5, Granted(5, Five, key, All[0]));
        All[0].Process.Pause(delay);

        Assert.Equal(0, Granted(5, Five, key, All[1]));
    }

    [Theory, InlineData(0), InlineData(1_000)]
    public void R27_4_A_lost_owner_delays_no_request_beyond_a_second_and_no_request_after_that_second(
        int queue
    )
    {
        var rule = Thirty with { Limit = 10_000 };
        var key = All[0].OwnedKey(rule, All);
        var lostAt = Cluster.Seconds;
        Cluster.Split(All[0].Machine);
        List<(PermitRequest Request, double Since)> open = [];
        var (longest, lastSlow) = (0.0, 0.0);

        for (var step = 0; step < 3_000; step++, Cluster.Run(0.01))
        {
            if (step % 5 == 0)
            {
                open.Add((All[1 + (step % 2)].Acquire(rule, key, queue: queue), Cluster.Seconds));
            }

            Assert.DoesNotContain(open, one => one.Request.Result is not (null or PermitResult.Granted));
            open.RemoveAll(one => one.Request.Result is not null);

            foreach (var (_, since) in open.Where(one => Cluster.Seconds > one.Since + 0.1))
            {
                longest = Math.Max(longest, Cluster.Seconds - since);
                lastSlow = Math.Max(lastSlow, since - lostAt);
            }
        }

        Assert.Equal(2, All[1].Driver.Shared.Instances);
        Assert.InRange(longest, 0.9, 1.001);
        Assert.InRange(lastSlow, 0, 1.1);
    }

    [Fact]
    public void A_local_quota_allows_no_more_than_the_owner_had_left()
    {
        var key = All[0].OwnedKey(Thirty, All);
        Assert.Equal(27, Granted(27, Thirty, key, All[1]));
        All[0].Process.Pause(2);

        Assert.Equal(3, Granted(9, Thirty, key, All[1]));
    }

    [Fact]
    public void An_answer_that_is_only_late_is_counted_once()
    {
        var key = All[0].OwnedKey(Five, All);
        All[0].Process.Pause(1.2);
        Assert.Equal(1, Granted(1, Five, key, All[1]));
        Cluster.Run(1);

        Assert.Equal(4, Granted(9, Five, key));
    }

    [Fact]
    public void An_owner_that_is_silent_again_and_again_gives_no_further_local_quotas()
    {
        var key = All[0].OwnedKey(Thirty, All);
        var granted = 0;

        for (var i = 0; i < 5; i++)
        {
            All[0].Process.Pause(1.4);
            granted += Granted(30, Thirty, key, All[1]);
            Cluster.Run(1);
        }

        // The owner itself has granted the first request of each later pause.
        Assert.InRange(granted, 10, 14);
    }

    [Fact]
    public void After_a_crash_the_next_owner_counts_the_local_quotas_and_a_refusal_still_holds()
    {
        var key = All[0].OwnedKey(Thirty, All);
        var spent = All[0].OwnedKey(Five, All);
        Granted(9, Five, spent);
        All[0].Machine.Crash();
        All.RemoveAt(0);

        var granted = Granted(8, Thirty, key);
        Cluster.Run(20);
        var decidedLocally = CountLocalDecisions();

        Assert.Equal(30, granted + Granted(60, Thirty, key));
        Assert.Equal(0, Granted(9, Five, spent));
        Assert.Equal(decidedLocally, CountLocalDecisions());

        long CountLocalDecisions() => All.Sum(one => one.Report.Limits.Sum(limit => limit.Shared));
    }

    [Fact]
    public void R27_4_A_crashed_instance_is_no_owner_before_the_members_change()
    {
        var (crashed, observer) = (All[0].Machine, All[1]);
        Granted(3, Thirty, observer.OwnedKey(Thirty, All));
        crashed.Process.Kill();

        Cluster.Within(1, () => observer.Driver.Shared.Instances == 2);
        Assert.All(observer.Process.Context.Snapshot!.Members, one =>
            Assert.Equal(MemberStatus.Alive, one.Status)
        );
    }

    [Fact]
    public void R27_4_An_instance_that_is_heard_again_is_an_owner_without_a_change_of_the_members()
    {
        var (rejecting, observer) = (All[0].Machine, All[1]);
        Granted(3, Thirty, observer.OwnedKey(Thirty, All));
        (rejecting.RejectsTcp, rejecting.RejectsUdp) = (true, true);
        rejecting.Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: true));
        Cluster.Within(3, () => observer.Process.Context.StateOf(rejecting.Identity).HasEnded);
        observer.Machine.Tag(("zone", "west"));
        Cluster.Within(0.1, () => observer.Driver.Shared.Instances == 2);

        // The third member passes on the refutation of the suspicion, so the members are settled before the observer hears the instance.
        Cluster.Network.Cut([rejecting.Number], [observer.Machine.Number]);
        (rejecting.RejectsTcp, rejecting.RejectsUdp) = (false, false);
        Cluster.Run(4);
        Assert.Equal(2, observer.Driver.Shared.Instances);
        Cluster.Network.Heal();

        Cluster.Within(5, () => observer.Driver.Shared.Instances == 3);
    }

    [Fact]
    public void After_a_partition_the_counts_of_both_sides_are_added()
    {
        Cluster.Split(All[0].Machine);
        Cluster.Within(90, () => All[0].Machine.Sees() && All[1].Machine.Sees(All[2].Machine));
        Cluster.Run(5);
        Assert.Equal(12, Granted(12, Thirty, "key", All[0]));
        Assert.Equal(12, Granted(12, Thirty, "key", All[1..]));

        Cluster.Network.Heal();
        Cluster.Within(90, () => Cluster.IsWhole);
        Cluster.Run(5);
        Assert.Equal(6, Granted(30, Thirty, "key"));
    }

    [Fact]
    public void A_bucket_keeps_its_rate_while_the_local_quotas_decide()
    {
        var rule = LimitRule.OfBucket(3, TimeSpan.FromSeconds(0.1), 1);
        var key = All[0].OwnedKey(rule, All);
        All[0].Process.Pause(4);
        var granted = Granted(1, rule, key, All[1]);

        for (var end = Cluster.Seconds + 2.9; Cluster.Seconds < end; Cluster.Run(0.02))
        {
            granted += Granted(1, rule, key, All[1]);
        }

        Assert.InRange(granted, 9, 11);
    }

    [Fact]
    public void Released_permits_are_free_at_all_instances_and_held_ones_stay_counted()
    {
        var held = Enumerable.Range(0, 6).Select(i => All[i % 3].Acquire(Six, "key")).ToList();
        Assert.Equal(6, held.Count(IsGranted));
        Cluster.Run(60);
        Assert.Equal(0, Granted(3, Six, "key"));

        for (var i = 0; i < 3; i++)
        {
            All[i].Release(held[i]);
        }

        Cluster.Run(0.02);
        Assert.Equal(3, Granted(6, Six, "key", All[1]));
    }

    [Fact]
    public void A_queue_gets_the_permit_that_another_instance_releases()
    {
        var one = LimitRule.OfConcurrency(1);
        var held = All[0].Acquire(one, "key");
        Assert.True(IsGranted(held));
        var waiting = All[1].Acquire(one, "key", queue: 1);
        Cluster.Run(5);
        Assert.Null(waiting.Result);

        All[0].Release(held);
        Assert.True(IsGranted(waiting));
    }

    [Fact]
    public void The_permits_of_an_instance_return_when_it_ends()
    {
        var key = All[0].OwnedKey(Six, All);
        Assert.Equal(6, Granted(6, Six, key, All[1]));
        All[1].Machine.Crash();
        Cluster.Run(3);

        Assert.Equal(6, Granted(9, Six, key, All[2]));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Held_permits_stay_counted_when_their_owner_ends(bool isOrderly)
    {
        var key = All[0].OwnedKey(Six, All);
        Assert.Equal(4, Granted(4, Six, key, All[1..]));
        (isOrderly ? () => All[0].Process.Stop() : (Action)All[0].Machine.Crash)();
        Cluster.Run(isOrderly ? 0.01 : 10);

        Assert.Equal(2, Granted(9, Six, key, All[1..]));
    }

    [Fact]
    public void An_instance_that_has_left_still_uses_the_counts_for_its_last_requests()
    {
        var key = All[0].OwnedKey(Five, All);
        Assert.Equal(2, Granted(2, Five, key));
        All[0].Process.Stop(finishSeconds: 5);
        Cluster.Run(2);

        Assert.Equal(3, Granted(9, Five, key));
    }

    [Fact]
    public void A_stop_ends_the_requests_that_wait()
    {
        Granted(5, Five, "key");
        var waiting = All[1].Acquire(Five, "key", queue: 1);
        Cluster.Run(1);
        All[1].Process.Stop();
        Cluster.Run(3);

        Assert.Equal(PermitResult.Abandoned, waiting.Result);
    }

    [Fact]
    public void A_member_without_rate_limiters_owns_no_key()
    {
        Cluster.Start(null, All[0].Machine);
        Cluster.Run(5);

        Assert.All(Enumerable.Range(0, 20), key => Assert.Equal(5, Granted(9, Five, $"{key}")));
    }
}
