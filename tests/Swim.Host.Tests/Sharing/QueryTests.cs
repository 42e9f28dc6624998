namespace Swim.Host.Tests;

/// <summary>R17.3: a member asks the others, and each answers it alone.</summary>
public sealed class QueryTests : NodeTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_query_and_its_handler_end_with_their_time_or_with_the_node(bool isDisposed)
    {
        var (clock, asked) = (
            new SteppedClock(),
            new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously)
        );
        var handlers = new Dictionary<string, QueryHandler>
        {
            ["hang"] = (_, stop) =>
            {
                asked.SetResult(stop);
                return new(new TaskCompletionSource<ReadOnlyMemory<byte>>().Task);
            },
        };
        var node = Cluster.Start(TestCluster.Options with { TimeProvider = clock, QueryHandlers = handlers });
        var answers = AskAsync(node.QueryAsync("hang", cancellationToken: Deadline.Token));
        var stop = await asked.Task.Within("the handler runs");
        await (
            isDisposed ? node.DisposeAsync().AsTask() : Task.Run(() => clock.Advance(Long), Deadline.Token)
        );
        Assert.Empty(await answers);
        await Deadline.UntilAsync(() => stop.IsCancellationRequested, () => "the handler is cancelled");
    }

    [Fact]
    public async Task A_service_answers_by_a_handler_of_its_container()
    {
        using var host = TestHost.Create(member =>
            member.AddQueryHandler("version", _ =>
                (_, _) => ValueTask.FromResult<ReadOnlyMemory<byte>>(new byte[] { 7 })
            )
        );
        await host.StartAsync(Deadline.Token);
        var answer = Assert.Single(
            await AskAsync(
                host.Cluster.QueryAsync("version", timeout: Long, cancellationToken: Deadline.Token)
            )
        );
        Assert.Equal(7, answer.Payload.Span[0]);
        await host.StopAsync(Deadline.Token);
    }

    [Fact]
    public async Task The_caller_learns_which_of_the_asked_members_have_not_answered()
    {
        var answering = new Dictionary<string, QueryHandler> { ["load"] = (_, _) => new(new byte[] { 7 }) };
        var failing = new Dictionary<string, QueryHandler> { ["load"] = (_, _) => throw new IOException() };
        var asker = Cluster.Start(
            Metadata.Named("asker", ("role", "worker")) with
            {
                QueryHandlers = answering,
            }
        );
        var silent = Cluster.Start(
            Metadata.Named("silent", ("role", "worker")) with
            {
                QueryHandlers = failing,
            },
            asker
        );
        var other = Cluster.Start(Metadata.Named("other", ("role", "observer")), asker);
        await Acquaintance.WaitAsync([asker, silent, other], metadata => metadata.Tags.Count == 1);

        var workers = new MemberFilter { Tags = Metadata.Tags(("role", "worker")) };
        var load = await asker.CollectAnswersAsync(
            "load",
            default,
            TimeSpan.FromSeconds(1),
            workers,
            Deadline.Token
        );
        var ping = await asker.CollectAnswersAsync("ping", timeout: Long, cancellationToken: Deadline.Token);

        Assert.Equal(asker.Identity, Assert.Single(load.Answers).Member);
        Assert.Equal([silent.Identity], load.Unanswered);
        Assert.Equal((3, 0), (ping.Answers.Count, ping.Unanswered.Count));
    }

    [Fact]
    public async Task R17_3_a_query_does_not_wait_for_members_without_its_handler()
    {
        SwimNodeOptions Answering(string query) =>
            Metadata.Named(query) with
            {
                QueryHandlers = new Dictionary<string, QueryHandler>
                {
                    [query] = (_, _) => new(new byte[] { 7 }),
                },
            };

        var observer = Cluster.Start(Metadata.Named("observer"));
        var worker = Cluster.Start(Answering("free disk=1"), observer);
        var other = Cluster.Start(Answering("load"), observer);
        await Acquaintance.WaitAsync([observer, worker, other], metadata => metadata.Name is not null);

        var result = await observer.CollectAnswersAsync(
            "free disk=1",
            timeout: Long,
            cancellationToken: Deadline.Token
        );

        Assert.Equal(worker.Identity, Assert.Single(result.Answers).Member);
        Assert.Empty(result.Unanswered);
    }

    [Fact]
    public void What_is_out_of_bounds_is_named()
    {
        var node = Cluster.Start();
        Refuses("name must have", () => node.QueryAsync(""));
        Refuses("timeout must be", () => node.QueryAsync("ping", timeout: TimeSpan.Zero));
        Refuses("payload must take at most 65536 bytes with the name and the filter", () =>
            node.QueryAsync("ping", new byte[65536])
        );

        var options = TestCluster.Options with
        {
            QueryHandlers = new Dictionary<string, QueryHandler>
            {
                ["ping"] = (_, _) => ValueTask.FromResult(ReadOnlyMemory<byte>.Empty),
            },
        };
        Refuses("QueryHandlers must not contain ping", options.Validate);

        static void Refuses(string words, Action misuse) =>
            Assert.StartsWith(words, Assert.Throws<ArgumentException>(misuse).Message);
    }

    [Fact]
    public void Junk_is_no_query()
    {
        var filter = new MemberFilter { Names = ["a"], Tags = Metadata.Tags(("b", "c")) };
        var valid = new QueryFormat("name", Long, filter, new byte[] { 1, 2 }).Encode();
        var read = QueryFormat.Decode(valid);
        Assert.Equal(("name", Long, 2), (read!.Name, read.Timeout, read.Payload.Length));

        for (var length = 0; length < valid.Length - 2; length++)
        {
            Assert.Null(QueryFormat.Decode(valid[..length]));
        }
    }

    [Theory]
    [InlineData(0u, false)]
    [InlineData(1u, true)]
    [InlineData(86_400_000u, true)]
    [InlineData(86_400_001u, false)]
    [InlineData(uint.MaxValue, false)]
    public void A_query_whose_asker_waits_for_no_time_or_for_more_than_a_day_is_junk(
        uint milliseconds,
        bool isQuery
    )
    {
        var content = new QueryFormat("ping", Long, new MemberFilter(), default).Encode().ToArray();
        BitConverter.GetBytes(milliseconds).CopyTo(content, 1);
        Assert.Equal(isQuery, QueryFormat.Decode(content) is not null);
    }

    private static Task<List<QueryAnswer>> AskAsync(IAsyncEnumerable<QueryAnswer> query) =>
        query.ToListAsync(Deadline.Token).AsTask().Within("the query ends");
}
