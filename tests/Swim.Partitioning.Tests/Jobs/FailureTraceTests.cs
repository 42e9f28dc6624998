namespace Swim.Partitioning.Tests.Jobs;

/// <summary>A member keeps a bounded number of stack traces, each of a bounded length.</summary>
public sealed class FailureTraceTests
{
    private readonly FailureTraces _traces = new();

    [Fact]
    public void The_oldest_traces_are_dropped_and_one_job_displaces_no_other()
    {
        _traces.Add("nightly", "Full", new IOException());

        for (var number = 0; number < FailureTraces.MaxTraces; number++)
        {
            _traces.Add("frequent", $"Row {number}", new IOException());
        }

        Assert.Equal((1, 10), (_traces.Find("nightly").Length, _traces.Find("frequent").Length));

        for (var number = 0; number < FailureTraces.MaxTraces; number++)
        {
            _traces.Add($"tenant-{number}", "Full", new IOException());
        }

        Assert.Empty(_traces.Find("nightly"));
        Assert.Single(_traces.Find("tenant-0"));
    }

    [Fact]
    public void A_long_message_leaves_room_for_the_frames()
    {
        var failure = Record.Exception(void () => throw new IOException(new string('x', 100_000)));

        _traces.Add("report", "Long", failure!);

        var trace = Assert.Single(_traces.Find("report")).Trace;
        Assert.Equal(FailureTraces.MaxLength, trace.Length);
        Assert.Contains(nameof(A_long_message_leaves_room_for_the_frames), trace);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_error_of_a_member_that_is_gone_is_shown_without_a_trace()
    {
        await using var worker = await JobService.WithReportAsync(work: _ => throw new IOException("Full."));
        await using var web = await JobService.StartAsync(_ => { }, worker);
        await worker.RunNowAsync();
        await web.LearnsOfAsync(JobOutcome.Failed);
        await worker.StopAsync();

        var result = await new JobErrors(web.Cluster, nameof(Report)).GatherAsync(Deadline.Token);

        Assert.False(result.Succeeded);
        Assert.Equal("IOException: Full.", result.Lines[1]);
        Assert.EndsWith("See its log.", result.Lines[2]);
    }
}
