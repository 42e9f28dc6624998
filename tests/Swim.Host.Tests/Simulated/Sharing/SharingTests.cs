namespace Swim.Host.Tests.Simulated;

/// <summary>R17: events, states and queries.</summary>
public sealed class SharingTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly SwimNodeOptions _echoing = Defaults with
    {
        QueryHandlers = new Dictionary<string, QueryHandler>
        {
            ["echo"] = (query, _) => new(Encoding.UTF8.GetBytes($"{query.Text} {query.Asker}")),
            ["fail"] = (_, _) => throw new InvalidOperationException(),
            ["flood"] = (_, _) => new(new byte[70_000]),
        },
    };

    [Fact]
    public void Two_hundred_events_reach_sixteen_members_once_each_and_queries_are_none()
    {
        var all = _cluster.Form(16);
        _cluster.Degrade(percent: 5);
        var names = Enumerable.Range(100, 200).Select(number => $"{number}").ToList();
        names.ForEach(name => _cluster.Draw(all).Publish(name));
        all[0].Ask("ping");
        all[0].SetState("key", 1);
        _cluster.Run(60);
        Assert.All(all, one => Assert.Equal(names, one.Process.Published.Select(next => next.Name).Order()));
    }

    [Fact]
    public void A_late_joiner_gets_a_thousand_keys()
    {
        var all = _cluster.Form(2);
        Enumerable.Range(0, 1000).ToList().ForEach(key => all[key % 2].SetState($"{key}", (byte)key));
        var late = _cluster.Start(Defaults, all[0]);
        _cluster.Within(60, () => late.Member.Snapshot.States.Count() == 1000);
    }

    [Theory]
    [InlineData(15, "price")]
    [InlineData(100, "")]
    public void The_events_of_a_short_outage_arrive_after_it_and_a_long_one_leaves_one_mark_on_each_side(
        int seconds,
        string told
    )
    {
        var all = _cluster.Form(3);
        _cluster.Split(all[2]);
        all[0].Publish("price");
        _cluster.Run(seconds);
        _cluster.Network.Heal();
        _cluster.Run(60);
        Assert.Equal(told, Assert.Single(all[2].Process.Published).Name);
        Assert.Equal(told == "" ? 1 : 0, Gaps(all[0]));
    }

    [Fact]
    public void A_machine_that_slept_marks_a_gap_before_its_next_event()
    {
        var all = _cluster.Form(2);
        all[1].ClockError = TimeSpan.FromHours(1);
        all[0].Publish("price");
        _cluster.Run(2);
        Assert.Equal(["", "price"], all[1].Process.Published.Select(next => next.Name));
        all[1].ClockError *= 2;
        _cluster.Run(2);
        Assert.Equal(2, Gaps(all[1]));
    }

    [Theory]
    [InlineData("MemberSuspected 5 MemberDown 20 MemberUp", 0)]
    [InlineData("MemberSuspected 15 MemberDown 20 MemberUp", 1)]
    [InlineData("MemberSuspected 70 MemberRefuted", 1)]
    [InlineData("MemberSuspected 1 MemberRefuted 70 MemberSuspected 1 MemberRefuted", 0)]
    [InlineData("MemberDown 90000 MemberForgotten 1 MemberUp", 1)]
    [InlineData("MemberDown 600 new MemberUp", 0)]
    [InlineData("MemberUp Active MemberDown Idle 600 new MemberUp Active", 1)]
    [InlineData("MemberUp Active left Idle 600 new MemberUp Active", 0)]
    [InlineData("MemberUp Active MemberDown Idle 600 MemberUp Active", 1)]
    [InlineData("MemberUp Active Defunct 1 Active Idle Active", 1)]
    public void Only_members_that_ran_apart_for_long_make_a_gap(string story, int expected)
    {
        var (one, other) = (_cluster.Start(), _cluster.Start());
        var events = new ClusterEvents(one.Member, one.Process.Published.Add);

        // Each word is an event of the other member, or seconds that pass, or a new process of it.
        foreach (var word in story.Split(' '))
        {
            if (int.TryParse(word, out var seconds))
            {
                _cluster.Run(seconds);
            }
            else if (word == "new")
            {
                other.Start();
            }
            else
            {
                var kind = word == "left" ? SwimEventKind.MemberDown : Enum.Parse<SwimEventKind>(word);
                var cause = word == "left" ? ChangeCause.Leave : ChangeCause.Gossip;
                var record = Alive(other.Identity);
                one.Do(() =>
                    events.Occurred(
                        new(kind, cause, true, word != "MemberForgotten", in record, in record),
                        one.Member.Snapshot
                    )
                );
            }
        }

        Assert.Equal(expected, Gaps(one));
    }

    [Fact]
    public void A_query_ends_with_the_last_answer_and_is_forgotten()
    {
        var all = _cluster.Form(4, _echoing, one => one.HandlerSeconds = 1);
        var answers = all[2].Ask("echo", 300, payload: "x"u8.ToArray());
        _cluster.Run(2);
        Assert.Equal("1 2 3 4 end", Who(answers));
        Assert.All(answers[..4], answer =>
            Assert.Equal(($"x {all[2].Identity}", 1), (answer!.Text, answer.Elapsed.Seconds))
        );
        Assert.Equal(MemberClock.Never, all[2].Parts.Asking.DueAt);
    }

    [Fact]
    public void Each_query_ends_with_its_own_time_and_takes_no_answer_after_it()
    {
        var all = _cluster.Form(2, _echoing);
        all[1].HandlerSeconds = 4;
        var (patient, hasty, unknown) = (
            all[0].Ask("echo", 9),
            all[0].Ask("echo", 2),
            all[0].Ask("other", 6)
        );
        _cluster.Run(1.99);
        Assert.Equal("1", Who(hasty));
        _cluster.Run(0.02);
        Assert.Equal("1 end", Who(hasty));
        _cluster.Run(4);
        Assert.Equal(("1 2 end", "1 end", "end"), (Who(patient), Who(hasty), Who(unknown)));
    }

    [Fact]
    public void The_first_answer_of_a_member_counts_and_none_of_a_stranger()
    {
        var (all, stranger) = (_cluster.Form(2), _cluster.Start());
        var answers = all[0].Ask("other");
        var query = all[0].Process.Items[^1];

        foreach (var one in new[] { all[1], all[1], stranger })
        {
            all[0]
                .Do(() =>
                    all[0]
                        .Parts.Asking.Delivered(
                            new(SharedItemKind.Answer, query.Key, one.Identity, query.Version, 0, default)
                        )
                );
        }

        Assert.Equal("2", Who(answers));
    }

    [Theory]
    [InlineData("", "eu", "1 2 end")]
    [InlineData("3", "us", "3 end")]
    [InlineData("2", "us", "end")]
    public void Only_those_that_the_filter_chooses_answer(string name, string zone, string expected)
    {
        var all = _cluster.Form(3, prepare: one => one.Options = one.Options with { Name = $"{one.Number}" });
        Array.ForEach(all, one => one.Tag(("zone", one.Number == 3 ? "us" : "eu")));
        _cluster.Run(2);
        var answers = all[0]
            .Ask(
                "ping",
                filter: new()
                {
                    Names = name == "" ? [] : [name],
                    Tags = new Dictionary<string, string> { ["zone"] = zone },
                }
            );
        _cluster.Run(1);
        Assert.Equal(expected, Who(answers));
    }

    [Theory]
    [InlineData("fail")]
    [InlineData("flood")]
    public void A_handler_that_fails_or_says_too_much_is_logged_and_frees_its_place(string name)
    {
        var one = _cluster.Start(_echoing);
        var asked = Enumerable.Range(0, 20).Select(_ => one.Ask(name)).ToList();
        _cluster.Run(6);
        Assert.All(asked, answers => Assert.Equal("end", Who(answers)));
        Assert.Equal((20, 1), (one.Process.Errands.Count, one.Logged(TestLog.QueryFailed)));
    }

    [Theory]
    [InlineData(60, 20)]
    [InlineData(5, 16)]
    public void Sixteen_handlers_run_at_a_time_while_pings_are_answered_and_the_queue_has_bounds(
        int seconds,
        int handled
    )
    {
        var one = _cluster.Start(_echoing with { EventQueueCapacity = 20 });
        one.HandlerSeconds = 10;
        Enumerable.Range(0, 30).ToList().ForEach(_ => one.Ask("echo", seconds));
        var ping = one.Ask("ping");
        _cluster.Run(1);
        Assert.Equal((16, "1 end"), (one.Process.Errands.Count, Who(ping)));
        _cluster.Run(60);
        Assert.Equal(handled, one.Process.Errands.Count);
    }

    [Fact]
    public void Only_those_that_are_asked_say_what_they_believe()
    {
        var all = _cluster.Form(3);
        var answers = all[0]
            .Ask(BeliefsFormat.QueryName, payload: BeliefsFormat.EncodeAsked([all[2].Identity]));
        _cluster.Run(6);
        Assert.Equal("3 end", Who(answers));
    }

    [Fact]
    public void Tags_are_said_when_they_change_and_only_then()
    {
        var one = _cluster.Start();
        one.Process.Events.Clear();
        one.Tag(("a", "1"), ("b", "2"));
        one.Tag(("b", "2"), ("a", "1"));
        one.Tag(("a", "1"));
        one.Tag(("a", "2"));
        Assert.Equal(3, one.Process.Events.Count);
        one.Leave();
        Assert.Throws<SwimException>(() => one.Tag(("a", "2")));
    }

    private static int Gaps(VirtualMachine at) => at.Process.Published.Count(next => next.IsGap);

    private static string Who(List<QueryAnswer?> answers) =>
        string.Join(
            ' ',
            answers.Select(answer => answer is null ? "end" : $"{(byte)answer.Member.AddressBits}").Order()
        );
}
