namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.18: which classes of one name are the same work.</summary>
public sealed class LeaseChoiceTests
{
    public enum Form
    {
        Unnamed,
        Named,
        WithoutLease,
        Workers,
    }

    private static readonly string[] Keys = [.. Enumerable.Range(0, 8).Select(key => $"tenant-{key}")];

    // Two classes of one name.
    private static readonly Type One = typeof(Jobs.Billing.Cleanup);
    private static readonly Type Other = typeof(Jobs.Shipping.Cleanup);

    private readonly VirtualCluster _cluster = new();
    private readonly TestLog _log = new();
    private readonly List<(string Application, DateTimeOffset Time)> _runs = [];
    private readonly List<(string Application, string Key)> _workers = [];
    private string _schedule = "5s";
    private bool _hasFilters;
    private int _mostWorkers;

    public static TheoryData<Form> Forms => new(Enum.GetValues<Form>());

    public static MatrixTheoryData<Form, int> FormsAndDelays => new(Enum.GetValues<Form>(), [0, 60]);

    [Theory]
    [MemberData(nameof(FormsAndDelays))]
    public void Two_applications_with_different_classes_both_do_their_work(Form form, int delay)
    {
        var shop = Start(form, "Shop", One, 2);
        _cluster.Run(delay);
        var billing = Start(form, "Billing", Other, 2);
        _cluster.Run(30);
        AssertEachWorks(form, "Shop", "Billing");

        Deploy(shop, form, "Shop", One);
        Deploy(billing, form, "Billing", Other);

        AssertEachWorks(form, "Shop", "Billing");
        Assert.Equal(_runs.Distinct(), _runs);
        Assert.InRange(_mostWorkers, 0, 2 * Keys.Length);
    }

    [Theory]
    [MemberData(nameof(Forms))]
    public void A_moved_class_stays_one_job_through_a_deployment_and_its_rollback(Form form)
    {
        var old = Start(form, "Shop", One, 3);
        _cluster.Run(30);

        Deploy(Deploy(old, form, "Shop", Other), form, "Shop", One);

        AssertWorksOnce(form);
    }

    [Theory]
    [MemberData(nameof(Forms))]
    public void A_class_that_two_programs_share_stays_one_job_while_they_move_it_in_turn(Form form)
    {
        var (worker, shop) = (Start(form, "Shop.Worker", One, 2), Start(form, "Shop", One, 2));
        _cluster.Run(30);

        Deploy(shop, form, "Shop", Other);
        _cluster.Run(60);
        Deploy(worker, form, "Shop.Worker", Other);

        AssertWorksOnce(form);
    }

    [Theory]
    [InlineData(Form.Named)]
    [InlineData(Form.Workers)]
    public void A_lease_is_not_left_while_a_member_without_room_for_its_origin_has_it(Form form)
    {
        var unmarked = Prepare(_cluster.Add(Defaults with { Streams = false }), form, "Billing", Other)
            .Start();
        _cluster.Run(30);

        for (var length = 0; OriginOf(unmarked) is not null; length += 10)
        {
            unmarked.Tag(("long", new string('x', length)));
        }

        Start(form, "Shop", One, 2);
        Start(form, "Billing", Other, 2);
        _cluster.Run(60);
        AssertWorksOnce(form);

        unmarked.Process.Stop();
        _cluster.Run(30);

        AssertEachWorks(form, "Shop", "Billing");
    }

    [Theory]
    [InlineData(Form.Named)]
    [InlineData(Form.Workers)]
    public void Applications_with_filters_keep_working_through_an_upgrade_and_its_rollback(Form form)
    {
        _hasFilters = true;
        var (shop, billing) = (Start(form, "Shop", null, 2), Start(form, "Billing", null, 2));
        _cluster.Run(30);
        shop = [.. Deploy(shop[..1], form, "Shop", One), shop[1]];
        billing = Deploy(billing, form, "Billing", Other);
        AssertEachWorks(form, "Shop", "Billing");

        Deploy(billing, form, "Billing", null);

        AssertEachWorks(form, "Shop", "Billing");
        Assert.Equal(_runs.Distinct(), _runs);
        Assert.InRange(_mostWorkers, 0, 2 * Keys.Length);
    }

    [Theory]
    [InlineData(Form.Named)]
    [InlineData(Form.Unnamed)]
    public void Each_application_keeps_its_last_run_when_they_restart_in_the_other_order(Form form)
    {
        _schedule = "0 2 * * * *";
        _cluster.Start();
        var shop = Start(form, "Shop", One, 1)[0];
        var billing = Start(form, "Billing", Other, 1)[0];
        _cluster.Run(60);
        shop.Process.Stop();
        _cluster.Run(70);
        billing.Process.Stop();
        _cluster.Run(5);
        Assert.Equal(["Billing"], _runs.Select(run => run.Application));

        Start(form, "Billing", Other, 1);
        _cluster.Run(30);
        Start(form, "Shop", One, 1);
        _cluster.Run(30);

        Assert.Equal(["Billing", "Shop"], _runs.Select(run => run.Application));
    }

    [Fact]
    public void An_application_makes_up_for_a_time_at_which_only_the_other_has_run()
    {
        _schedule = "0 2 * * * *";
        Start(Form.Named, "Shop", One, 2);
        var billing = Start(Form.Named, "Billing", Other, 1)[0];
        _cluster.Run(60);
        billing.Process.Stop();
        _cluster.Run(70);

        Start(Form.Named, "Billing", Other, 1);
        _cluster.Run(30);

        Assert.Equal(["Shop", "Billing"], _runs.Select(run => run.Application));
    }

    [Fact]
    public void A_new_application_cannot_run_the_job_of_the_other()
    {
        _schedule = "never";
        var shop = Start(Form.Named, "Shop", One, 1)[0];
        _cluster.Run(30);
        var billing = Start(Form.Named, "Billing", Other, 1)[0];
        List<RunNowReply?> replies = [];

        MemberJobs
            .Of(shop.Process.Context)
            .Answer(
                billing.Identity,
                new("Cleanup", JobIdentity.Named("Cleanup").Kind, Runs: true),
                replies.Add
            );

        Assert.Equal([null], replies);
    }

    [Fact]
    public void One_program_is_two_applications_if_their_InstanceOf_differs()
    {
        Start(Form.Unnamed, "Shop", One, 1)[0].Tag(("instance-of", "a"));
        var second = Prepare(
            _cluster.Add(
                Defaults with
                {
                    Tags = new Dictionary<string, string> { ["instance-of"] = "b" },
                },
                _cluster.Running
            ),
            Form.Unnamed,
            "Shop",
            Other
        );
        second.Start();
        _cluster.Run(40);

        Assert.Equal(2, _runs.Count(run => run == _runs[^1]));
    }

    [Fact]
    public void The_origin_yields_to_tags_that_need_its_room()
    {
        var machine = _cluster.Add();
        machine.Attach = process => LeaseChoice.Announce(process.Context, "Shop");
        machine.Start();
        _cluster.Run(1);
        Assert.NotNull(OriginOf(machine));

        // The longest tag that is accepted.
        Assert.Contains(Enumerable.Range(0, 200), less =>
            Record.Exception(() => machine.Tag(("long", new string('x', SharedItem.MaxLength - less))))
                is null
        );

        Assert.Null(OriginOf(machine));
    }

    [Fact]
    public void An_origin_has_the_text_of_the_wire_format()
    {
        const string Text = "AQAAAAIAAAADAAAABAAAAAUAAAAAAAAA";
        var mark = new WorkMark(2, 3, 4, 5);

        Assert.Equal(Text, new Origin(1, [mark]).ToString());
        Assert.Equal(mark, Origin.Parse(Text)!.MarkOf(2));
        Assert.All(["", "AQ", "A", "?"], text => Assert.Null(Origin.Parse(text)));
    }

    private static Origin? OriginOf(VirtualMachine one) =>
        Origin.Of(one.Member.Snapshot.GetMetadata(one.Identity));

    private void AssertEachWorks(Form form, params string[] applications)
    {
        var before = _runs.Count;
        _cluster.Run(20);

        foreach (var application in applications)
        {
            if (form == Form.Workers)
            {
                Assert.Equal(
                    Keys,
                    _workers.Where(one => one.Application == application).Select(one => one.Key).Order()
                );
            }
            else
            {
                Assert.Equal(4, _runs.Skip(before).Count(run => run.Application == application));
            }
        }
    }

    private void AssertWorksOnce(Form form)
    {
        if (form == Form.Workers)
        {
            Assert.Equal(Keys, _workers.Select(one => one.Key).Order());
            Assert.Equal(Keys.Length, _mostWorkers);
            return;
        }

        var times = _runs.ConvertAll(run => run.Time);
        Assert.Equal(times.Distinct(), times);
        Assert.InRange(_cluster.Seconds - (times[^1] - Midnight).TotalSeconds, 0, 5.1);
    }

    private VirtualMachine[] Deploy(VirtualMachine[] old, Form form, string application, Type? type) =>
        Array.ConvertAll(old, machine =>
        {
            var next = Start(form, application, type, 1)[0];
            _cluster.Run(15);
            machine.Process.Stop();
            _cluster.Run(17);
            return next;
        });

    /// <param name="type">The class; null for a member that announces no origin.</param>
    private VirtualMachine[] Start(Form form, string application, Type? type, int count) =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ =>
                {
                    var machine = Prepare(_cluster.Add(null, _cluster.Running), form, application, type)
                        .Start();
                    _cluster.Run(0.5);
                    return machine;
                }),
        ];

    private VirtualMachine Prepare(VirtualMachine machine, Form form, string application, Type? type)
    {
        var tags = new Dictionary<string, string> { ["service"] = application };
        var filter = _hasFilters ? new MemberFilter { Tags = tags } : MemberFilter.All;
        machine.Options = _hasFilters ? machine.Options with { Tags = tags } : machine.Options;
        machine.Attach = process =>
        {
            var (member, clock) = (process.Context, new VirtualScheduler(_cluster, process));
            var options = new ClusterJobOptions
            {
                Name = "Cleanup",
                Schedule = _schedule,
                Filter = filter,
                RunOnEachSide = form == Form.WithoutLease,
            };
            var identity = form == Form.Unnamed ? JobIdentity.OfClass(type!) : JobIdentity.Named("Cleanup");
            var job = new JobSetup(identity, RunAsync, options, clock, _log) { Threads = null };
            var workers = new WorkerSetup(
                new() { Name = "Cleanup", Filter = filter },
                _ => Task.FromResult(KeyList.Of(Keys)),
                WorkAsync,
                clock,
                _log
            )
            {
                Threads = null,
            };

            if (type is null)
            {
                _ =
                    form == Form.Workers
                        ? WorkerRunner.Attach(member, workers)
                        : (object)JobRunner.Attach(member, job);
                return;
            }

            LeaseChoice.Announce(member, application);

            if (form == Form.Workers)
            {
                WorkerRunner.AttachClass(member, workers, type);
            }
            else
            {
                JobRunner.AttachClass(member, job, type);
            }
        };
        return machine;

        Task RunAsync(CancellationToken stop)
        {
            _runs.Add((application, JobRun.Current!.ScheduledAt!.Value));
            return Task.CompletedTask;
        }

        Task WorkAsync(SwimKeyedWorkerRun run, CancellationToken stop)
        {
            var ended = new TaskCompletionSource();
            _workers.Add((application, run.Key));
            _mostWorkers = Math.Max(_mostWorkers, _workers.Count);
            stop.Register(() =>
            {
                _workers.Remove((application, run.Key));
                ended.SetResult();
            });
            return ended.Task;
        }
    }
}
