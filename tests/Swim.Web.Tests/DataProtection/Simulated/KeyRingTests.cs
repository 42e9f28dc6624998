using Swim.Simulation;
using Swim.Web.DataProtection;
using static Swim.Web.Tests.Simulated.VirtualKeyRing;

namespace Swim.Web.Tests.Simulated;

/// <summary>The exchange of Data Protection keys, in virtual time.</summary>
public sealed class KeyRingTests
{
    private const int KeysEnd = 104;
    private const int NotHandedOver = 105;
    private const string Topic = VirtualKeyRing.ShopTopic;

    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void Rings_that_need_several_messages_become_equal_and_then_nothing_is_sent()
    {
        var (one, two) = Pair();
        two.Store.Add(Keys(900));

        Await(one.Add(Keys(900)));
        Assert.Equal([1800, 1800], [one.Replica.KeyCount, two.Replica.KeyCount]);

        _cluster.Run(10);
        var calls = one.Calls;
        Await(one.Add());
        _cluster.Run(120);
        Assert.Equal(calls, one.Calls);
        Assert.True(one.IsIdle);
        Assert.False(WarnsAtStop(one));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void One_exchange_carries_a_ring_that_needs_more_than_ten_calls()
    {
        // A real instance would begin exchanges of its own, which would carry the rest.
        var (one, theirs) = BesideOneThatOnlyAnswers();
        KeyRingEntry[] keys = [.. Enumerable.Range(0, 100).Select(_ => Key(Guid.NewGuid(), size: 60_000))];
        theirs.Add(keys);

        Await(one.LookFor(Guid.NewGuid()));

        Assert.Equal(keys.Length, one.Replica.KeyCount);
        Assert.Empty(one.Problems);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void An_exchange_with_a_full_ring_ends_and_is_reported()
    {
        var (one, two) = Pair();
        var before = one.Calls;
        two.Store.Add(Keys(KeyRingReplica.MaxKeys));

        Await(one.Add(Keys(1)));
        _cluster.Run(60);

        Assert.InRange(one.Calls - before, 2, 20);
        Assert.Contains("at most 2000 keys", Assert.Single(one.Problems));
        Assert.True(WarnsAtStop(one));
    }

    [Fact]
    public void An_unknown_key_is_fetched_from_an_instance_that_had_confirmed_the_ring()
    {
        var (one, theirs) = BesideOneThatOnlyAnswers();
        var id = Guid.NewGuid();
        theirs.Add([Key(id)]);

        Await(one.LookFor(id));

        Assert.True(one.Replica.Knows(id));
    }

    [Fact]
    public void A_key_that_no_instance_has_is_looked_for_again_only_after_a_member_has_joined()
    {
        var (one, _) = Pair();
        var lost = Guid.NewGuid();
        Await(one.LookFor(lost));
        var calls = one.Calls;

        Assert.True(one.LookFor(lost).IsCompleted);
        _cluster.Run(2);
        Assert.Equal(calls, one.Calls);

        Start(one.Machine);
        _cluster.Run(20);
        calls = one.Calls;
        Await(one.LookFor(lost));
        _cluster.Run(2);
        Assert.True(one.Calls > calls);
    }

    [Fact]
    public void Lookups_that_have_ended_leave_room_for_later_ones()
    {
        var (one, theirs) = BesideOneThatOnlyAnswers();

        for (var lookup = 0; lookup <= LookupBudget.MaxWaiting; lookup++)
        {
            Await(one.LookFor(Guid.NewGuid()));
            _cluster.Run(1);
        }

        var id = Guid.NewGuid();
        theirs.Add([Key(id)]);
        Await(one.LookFor(id));

        Assert.True(one.Replica.Knows(id));
    }

    [Fact]
    public void Only_just_after_its_start_an_instance_waits_for_the_key_of_one_that_it_does_not_know()
    {
        var (_, two) = Pair();
        var id = Guid.NewGuid();
        var before = two.Calls;

        var waiting = two.LookFor(id);
        _cluster.Run(1);
        Assert.Equal(before + 1, two.Calls);
        Assert.False(waiting.IsCompleted);
        _ = two.Add(Key(id));
        Assert.True(waiting.IsCompleted);

        _cluster.Run(10);
        var later = two.LookFor(Guid.NewGuid());
        _cluster.Within(0.1, () => later.IsCompleted);
    }

    [Fact]
    public void A_failed_exchange_is_repeated_and_is_a_hint_while_it_keeps_failing()
    {
        _cluster.NeedTcp();
        var (one, two) = Pair();
        two.Machine.KillSidecar();
        Await(one.Add(Keys(1)));
        Assert.Empty(one.Problems);

        _cluster.Run(29);
        Assert.Empty(one.Problems);
        _cluster.Run(8);
        Assert.Single(one.Problems);

        two.Machine.RejectsTcp = false;
        _cluster.Within(20, () => one.IsIdle);
        Assert.Empty(one.Problems);
        Assert.Equal(1, two.Replica.KeyCount);
        Assert.False(WarnsAtStop(one));
    }

    [Fact]
    public void A_member_without_cluster_keys_neither_calls_nor_answers_one_beyond_loopback()
    {
        var one = Start();
        var far = _cluster.Start(null, one.Machine);
        var calls = far.Messages.Subscribe(Topic);
        _cluster.Run(5);
        var theirs = new KeyRingReplica();
        theirs.Add(Keys(1));

        Await(one.Add(Keys(1)));
        var call = far.Messages.Ask(one.Machine.Identity, Topic, theirs.MessageFor([]).ToBytes());
        _cluster.Within(5, () => call.HasEnded);

        Assert.Contains("only on loopback", call.Failure?.Message);
        Assert.Equal(0, one.Calls);
        Assert.Empty(calls.Read);
        Assert.Equal(1, one.Replica.KeyCount);
        Assert.Contains("not on loopback", Assert.Single(one.Problems));
        Assert.True(WarnsAtStop(one));
    }

    [Fact]
    public void A_member_whose_transport_is_forbidden_neither_calls_nor_answers_even_one_on_loopback()
    {
        var local = AddLocal(_cluster).Start();
        var calls = local.Messages.Subscribe(Topic);
        var exposed = new VirtualKeyRing(_cluster, _cluster.Add(null, local));
        _ = exposed.Add(Keys(1));
        _cluster.Run(5);

        var call = local.Messages.Ask(
            exposed.Machine.Identity,
            Topic,
            new KeyRingReplica().MessageFor([]).ToBytes()
        );
        _cluster.Within(5, () => call.HasEnded);
        Assert.False(WarnsAtStop(exposed));

        Assert.IsType<SwimStartException>(exposed.Extension.Started.Exception?.InnerException);
        Assert.Contains("does not share", call.Failure?.Message);
        Assert.Empty(calls.Read);
        Assert.Equal(0, exposed.KeyRequests);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_instance_whose_seed_is_silent_makes_a_key_when_its_first_exchange_ends(bool doesSeedAnswer)
    {
        var seed = AddLocal(_cluster).Start();
        seed.Process.Pause(doesSeedAnswer ? 12 : 1000);
        var one = Start(seed);

        _cluster.Run(5.1);
        Assert.True(one.Extension.Started.IsCompletedSuccessfully);
        Assert.True(one.Extension.FirstExchange.IsOver);
        _cluster.Run(6);
        Assert.Equal(0, one.KeyRequests);

        _cluster.Within(30, () => one.KeyRequests == 1);
    }

    [Fact]
    public void An_instance_that_cannot_reach_another_makes_no_key_before_that_has_answered()
    {
        _cluster.NeedTcp();
        var one = Start();
        _ = one.Add(Keys(1));
        one.Machine.RejectsTcp = true;
        var two = Start(one.Machine);
        _cluster.Run(20);
        Assert.Equal(0, two.KeyRequests);

        one.Machine.RejectsTcp = false;
        _cluster.Within(20, () => two.KeyRequests == 1);
        Assert.Equal(1, two.Replica.KeyCount);
    }

    [Fact]
    public void A_file_that_another_program_has_added_reaches_all_instances_within_a_minute()
    {
        using var folder = new Folder();
        var one = Start();
        _ = new VirtualKeyRing(_cluster, AddLocal(_cluster, one.Machine), directory: folder[""]);
        _cluster.Run(100);

        File.WriteAllText(folder["late.xml"], Key(Guid.NewGuid()).Xml);

        _cluster.Within(61, () => one.Replica.KeyCount == 1);
    }

    [Fact]
    public void An_instance_that_has_stopped_writes_no_file()
    {
        using var folder = new Folder();
        var one = new VirtualKeyRing(_cluster, AddLocal(_cluster), directory: folder["keys"]);
        _cluster.Run(3);
        one.Store.Add(Keys(1));
        Directory.Delete(folder["keys"], recursive: true);

        one.Extension.Stop();
        _cluster.Run(1);

        Assert.False(Directory.Exists(folder["keys"]));
    }

    [Fact]
    public void An_instance_that_stops_at_once_first_joins_and_hands_its_key_over()
    {
        var one = Start();
        _cluster.Run(1);
        var tool = Start(one.Machine);
        _ = tool.Add(Keys(1));

        Assert.False(WarnsAtStop(tool));
        Assert.False(tool.HasLogged(KeysEnd));
        Assert.Equal(1, one.Replica.KeyCount);
    }

    [Fact]
    public void An_instance_that_stops_passes_on_a_key_that_its_last_exchange_has_brought()
    {
        var (one, theirs) = BesideOneThatOnlyAnswers();
        var source = _cluster.Machines[^1];
        var heir = Start(one.Machine);
        _cluster.Run(3);
        var id = Guid.NewGuid();
        theirs.Add([Key(id)]);

        // The heir can get the key only from the stopping instance, which gets it after the heir has confirmed its ring.
        var delay = TimeSpan.FromMilliseconds(10);
        var slow = new Quality(Latency.NewUniform(delay, delay), 0, null, 0, 0, TimeSpan.Zero, 0);
        _cluster.Network.SetLink(one.Machine.Number, heir.Machine.Number, slow);
        _cluster.Network.Cut([heir.Machine.Number], [source.Number]);
        source.Process.Pause(0.1);
        one.Store.Add(Keys(1));
        one.Process.DisposeNode();
        _cluster.Within(5, () => !one.Process.IsRunning);

        Assert.True(heir.Replica.Knows(id));
    }

    [Fact]
    public void A_starved_instance_saves_and_confirms_a_new_key()
    {
        using var folder = new Folder();
        var one = Start();
        var two = new VirtualKeyRing(_cluster, AddLocal(_cluster, one.Machine), directory: folder[""]);
        _cluster.Run(3);
        two.Process.Scheduler.IsPoolStarved = true;

        var adding = one.Add(Keys(1));

        _cluster.Within(0.1, () => adding.IsCompletedSuccessfully);
        Assert.Single(Directory.GetFiles(folder[""], "*.xml"));
    }

    private VirtualKeyRing Start(params VirtualMachine[] seeds) => new(_cluster, AddLocal(_cluster, seeds));

    private (VirtualKeyRing, VirtualKeyRing) Pair()
    {
        var one = Start();
        var two = Start(one.Machine);
        _cluster.Run(3);
        return (one, two);
    }

    /// <summary>Starts an instance beside a stand-in that only answers from its ring, because a real instance would send its new key by itself.</summary>
    private (VirtualKeyRing, KeyRingReplica) BesideOneThatOnlyAnswers()
    {
        var one = Start();
        var theirs = new KeyRingReplica();
        var calls = AddLocal(_cluster, one.Machine).Start().Messages.Subscribe(Topic);
        calls.Handler = call =>
            call.Reply(theirs.MessageFor(KeyRingMessage.Read(call.Payload.Span)!.Names).ToBytes());
        _cluster.Within(5, () => calls.Read.Count == 1);
        _cluster.Run(1);
        return (one, theirs);
    }

    private void Await(Task task) => _cluster.Within(6, () => task.IsCompletedSuccessfully);

    private bool WarnsAtStop(VirtualKeyRing ring)
    {
        ring.Stop();
        _cluster.Within(30, () => !ring.Process.IsRunning);
        return ring.HasLogged(NotHandedOver);
    }
}
