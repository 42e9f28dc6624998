using System.Text;
using Microsoft.Extensions.Hosting;

namespace Swim.Host.Tests.Sharing;

/// <summary>R17.3: a member asks the others, and each answers it alone.</summary>
public sealed class QueryTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_query_and_its_handler_end_with_their_time_or_with_the_node(bool isDisposed)
    {
        await using var cluster = new TestCluster();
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
        var node = cluster.Start(TestCluster.Options with { TimeProvider = clock, QueryHandlers = handlers });
        var answers = AskAsync(node.QueryAsync("hang", cancellationToken: Deadline.Token));
        var stop = await asked.Task.Within("the handler runs");
        await (
            isDisposed ? node.DisposeAsync().AsTask() : Task.Run(() => clock.Advance(Long), Deadline.Token)
        );
        Assert.Empty(await answers);
        await Deadline.UntilAsync(() => stop.IsCancellationRequested, () => "the handler is cancelled");
    }

    [Fact]
    public async Task All_members_answer_a_ping_and_the_query_ends_with_the_last_answer()
    {
        await using var cluster = new TestCluster();
        var nodes = await cluster.AcquaintAsync(5);
        var answers = await AskAsync(
            nodes[2].QueryAsync("ping", timeout: Long, cancellationToken: Deadline.Token)
        );
        Assert.Equal(
            nodes.Select(node => node.Identity).ToHashSet(),
            answers.Select(answer => answer.Member).ToHashSet()
        );
        Assert.All(answers, answer => Assert.InRange(answer.Elapsed, TimeSpan.Zero, Long));
    }

    [Fact]
    public async Task A_service_answers_by_a_handler_of_its_container()
    {
        using var host = TestHost.Create(member =>
            member.AddQueryHandler(
                "version",
                _ => (_, _) => ValueTask.FromResult<ReadOnlyMemory<byte>>(new byte[] { 7 })
            )
        );
        await host.StartAsync(Deadline.Token);
        var answer = Assert.Single(
            await AskAsync(
                host.Cluster().QueryAsync("version", timeout: Long, cancellationToken: Deadline.Token)
            )
        );
        Assert.Equal(7, answer.Payload.Span[0]);
        await host.StopAsync(Deadline.Token);
    }

    [Fact]
    public async Task What_is_out_of_bounds_is_named()
    {
        await using var cluster = new TestCluster();
        var node = cluster.Start();
        Assert.StartsWith(
            "name must have",
            Assert
                .Throws<ArgumentException>(() => node.QueryAsync("", cancellationToken: Deadline.Token))
                .Message,
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            "timeout must be",
            Assert
                .Throws<ArgumentException>(() =>
                    node.QueryAsync("ping", timeout: TimeSpan.Zero, cancellationToken: Deadline.Token)
                )
                .Message,
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            "payload must take at most 65536 bytes with the name and the filter",
            Assert
                .Throws<ArgumentException>(() =>
                    node.QueryAsync("ping", new byte[65536], cancellationToken: Deadline.Token)
                )
                .Message,
            StringComparison.Ordinal
        );
        var options = TestCluster.Options with
        {
            QueryHandlers = new Dictionary<string, QueryHandler>
            {
                ["ping"] = (_, _) => ValueTask.FromResult(ReadOnlyMemory<byte>.Empty),
            },
        };
        Assert.StartsWith(
            "QueryHandlers must not contain ping",
            Assert.Throws<ArgumentException>(options.Validate).Message,
            StringComparison.Ordinal
        );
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
