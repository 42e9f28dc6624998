namespace Swim.Host.Tests;

/// <summary>Joining and leaving are spans.</summary>
public sealed class TracingTests : NodeTests
{
    [Theory]
    [InlineData(ActivityStatusCode.Unset)]
    [InlineData(ActivityStatusCode.Error)]
    public async Task Joining_and_leaving_are_spans_of_their_caller_and_errors_once_the_node_is_gone(
        ActivityStatusCode status
    )
    {
        var ended = new System.Collections.Concurrent.ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is "Swim" or "asked",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = ended.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        using var asked = new ActivitySource("asked");
        using var request = asked.StartActivity("request")!;
        var node = Cluster.Start(TestCluster.Options with { Seeds = [Peer.Seed] });
        await (status == ActivityStatusCode.Error ? node.DisposeAsync().AsTask() : Peer.AnnounceAsync(node));
        await Deadline.UntilAsync(() => StatusOf("swim.join") is not null, () => "the join ends");
        var refusal = await Record.ExceptionAsync(() => node.LeaveAsync(Deadline.Token));
        Assert.Equal(
            status == ActivityStatusCode.Error ? typeof(ObjectDisposedException) : null,
            refusal?.GetType()
        );
        Assert.Equal((status, status), (StatusOf("swim.join"), StatusOf("swim.leave")));

        ActivityStatusCode? StatusOf(string name) =>
            ended
                .LastOrDefault(span => span.OperationName == name && span.ParentSpanId == request.SpanId)
                ?.Status;
    }
}
