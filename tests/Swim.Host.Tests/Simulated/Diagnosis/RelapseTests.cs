namespace Swim.Host.Tests.Simulated;

/// <summary>Troubles that end and come again: each counts from its own beginning, and leaves nothing behind.</summary>
public sealed class RelapseTests
{
    private readonly VirtualCluster _cluster = new();

    [Theory]
    [InlineData("eth1", true, 60)]
    [InlineData("eth0", true, 0)]
    [InlineData("eth1", false, 0)]
    public void Each_loss_of_its_address_moves_a_member_at_once_or_to_a_known_network_after_a_minute(
        string link,
        bool wasThere,
        int seconds
    )
    {
        var spare = new OwnAddress(IPAddress.Parse("198.51.100.7"), link);
        var one = _cluster.Form(2, prepare: at =>
            at.Addresses = [new(at.EndPoint.Address, "eth0"), .. wasThere ? new[] { spare } : []]
        )[1];
        var usual = one.Addresses;
        for (var loss = 0; loss < 2; loss++, _cluster.Run(60))
        {
            (one.Addresses, one.HasRoute) = ([spare], false);
            Assert.InRange(
                _cluster.Within(80, () => !one.EndPoint.Equals(one.Identity.EndPoint)),
                seconds,
                seconds + 10
            );
            (one.Addresses, one.HasRoute) = (usual, true);
            _cluster.Within(4, () => one.EndPoint.Equals(one.Identity.EndPoint));
        }
    }

    [Fact]
    public void A_member_that_is_alone_again_judges_its_seeds_anew()
    {
        var stopped = _cluster.Add();
        var one = _cluster.Start(null, stopped);
        var hints = one.Parts.Diagnosis.Joining;
        var seed = NodeIdentity.Unknown(stopped.EndPoint);
        Ask(1);
        hints.HandleNotice(default, seed);
        Ask(4);
        Assert.Equal(SwimHintKind.WrongAddress, Assert.Single(one.Hints).Kind);
        hints.HandleRefusal(seed, SwimError.ForeignCluster);
        Ask(4);
        Assert.Equal(SwimHintKind.Refused, Assert.Single(one.Hints).Kind);

        one.Do(() => one.Member.Life.Become(LifeStage.Ready));
        hints.End();
        Assert.False(hints.IsSeed(seed));
        hints.HandleNotice(default, seed);
        Ask(4);
        Assert.Empty(one.Hints);
        Ask(1);
        Assert.Equal(
            (SwimHintKind.NoAnswer, false),
            (Assert.Single(one.Hints).Kind, one.Member.Seeds.IsUnanswered)
        );

        void Ask(int rounds) =>
            Enumerable
                .Range(0, rounds)
                .ToList()
                .ForEach(_ => hints.Asked(new([seed], [], [], AreAllKnown: true), expectsOthers: false));
    }

    [Theory]
    [InlineData(170, 1)]
    [InlineData(190, 2)]
    public void A_second_isolation_is_logged_if_the_first_began_three_minutes_ago(int seconds, int logged)
    {
        var one = _cluster.Start();
        var board = one.Parts.Diagnosis.Hints;
        one.Do(() => board.Add(SwimHintKind.Silence, "first"));
        _cluster.Run(seconds);
        one.Do(() => board.End(SwimHintKind.Silence));
        _cluster.Run(1);
        one.Do(() => board.Add(SwimHintKind.Silence, "second"));
        Assert.Equal(
            (logged, Midnight.AddSeconds(seconds + 1)),
            (one.Logged(TestLog.Hint), one.Hint(SwimHintKind.Silence)!.Since)
        );
    }

    [Fact]
    public void A_disk_that_is_full_again_is_logged_again_and_named_only_meanwhile()
    {
        var one = _cluster.Start(Defaults with { MembersPath = "members" });
        for (var count = 1; count <= 2; count++)
        {
            var began = Midnight.AddTicks(_cluster.Ticks);
            one.IsDiskFull = true;
            _cluster.Start(Defaults, one);
            _cluster.Run(20);
            Assert.InRange(one.Hint(SwimHintKind.NotSaved)!.Since, began, began.AddSeconds(6));
            one.IsDiskFull = false;
            _cluster.Run(6);
            Assert.Equal((count, 0), (one.Logged(TestLog.MembersNotSaved), one.Hints.Count));
        }
    }

    [Fact]
    public void Each_flood_of_faults_is_logged_with_64_texts_one_for_the_rest_and_its_count()
    {
        var one = _cluster.Start();
        for (var flood = 1; flood <= 2; flood++)
        {
            foreach (var number in Enumerable.Range(0, 70).Append(0))
            {
                one.Do(() => Log.SeedUnresolved(one.Member.Repeats, one.Seed, $"{number}"));
            }

            _cluster.Run(90);
            Assert.Equal(65 * flood, one.Logged(TestLog.SeedUnresolved));
            Assert.Equal(
                2 * flood,
                one.Process.Log.Entries().Count(entry => entry.Message.Contains(" times in "))
            );
        }
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 3)]
    public void What_a_socket_tells_counts_once_in_a_silence_and_otherwise_every_three_seconds(
        int size,
        int kept
    )
    {
        var one = _cluster.Form(size)[0];
        var log = one.Parts.Diagnosis.Evidence;
        _cluster.Run(5);
        for (var count = 0; count < 12; count++, _cluster.Run(1))
        {
            one.Do(() => log.Note(EvidenceKind.OwnSendFailure, one.Identity, default));
        }

        Assert.Equal(kept, log.Read().Count(piece => piece.Kind == EvidenceKind.OwnSendFailure));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_key_that_is_set_again_leaves_nothing_of_its_lifetime_or_removal(bool wasRemoved)
    {
        var one = _cluster.Start();
        var removed = new RemovedStates(one.Member, one.Parts.Lifetimes);
        one.Do(() => one.Parts.Lifetimes.Set("key", default, TimeSpan.FromSeconds(5)));
        _cluster.Run(wasRemoved ? 6 : 1);
        one.SetState("key", 1);
        one.Process.Items.ForEach(removed.Delivered);
        Assert.Equal(
            (MemberClock.Never, MemberClock.Never),
            (one.Parts.Lifetimes.DueAt, removed.Kept.Earliest)
        );
    }

    [Fact]
    public void A_second_removal_of_a_key_takes_the_place_and_the_time_of_the_first()
    {
        var removal = _cluster.Start().Parts.Lifetimes.RemovalOf;
        var agenda = new StateAgenda();
        var (first, second) = (removal("key", 1), removal("key", 2));
        agenda.Add(first, 10);
        agenda.Add(second, 20);
        Assert.Equal(
            (false, false, true),
            (agenda.Has(first, 20), agenda.Has(second, 19), agenda.Has(second, 20))
        );
        Assert.Single(agenda.Until(20));
    }

    [Fact]
    public void Each_member_that_restarts_or_leaves_renews_the_wait_of_removals()
    {
        var all = _cluster.Form(2);
        var removed = new RemovedStates(all[0].Member, all[0].Parts.Lifetimes);
        all[0].Process.Told = occurred => removed.Occurred(occurred, all[0].Member.Snapshot);
        foreach (var change in new Action[] { () => all[1].Start(), all[1].Leave })
        {
            change();
            _cluster.Run(10);
            Assert.InRange(removed.WaitsUntil - _cluster.Ticks, TicksOf(590), TicksOf(591));
        }
    }

    [Fact]
    public void Own_events_and_failed_probes_hide_no_gap_and_each_silence_has_its_own()
    {
        var one = _cluster.Start();
        List<ClusterEvent> told = [];
        var events = new ClusterEvents(one.Member, told.Add);
        one.Publish("own");
        foreach (var (seconds, gaps) in new[] { (0, 0), (30, 0), (31, 1), (20, 1), (31, 2) })
        {
            _cluster.Run(seconds - (seconds / 2));
            one.Do(() => events.Delivered(one.Process.Items[^1]));
            events.Probed(default);
            _cluster.Run(seconds / 2);
            one.Do(() => events.Probed(new() { RoundTrip = TimeSpan.Zero }));
            Assert.Equal(gaps, told.Count(next => next.IsGap));
        }
    }
}
