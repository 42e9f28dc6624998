namespace Swim.Features.Tests;

/// <summary>Plays the runs whose traces <c>tla/check --traces</c> follows, and writes these to the folder that SWIM_TRACES names.</summary>
[Trait("Tier", "Slow")]
public sealed class TraceTests
{
    [Fact]
    public void Runs_of_a_channel_are_traced() => RandomRuns.Play(1, 5, randomSeed =>
        {
            var scenario = TracedChannelWorkload.ScenarioOf(randomSeed);
            var run = new FaultRun(scenario, run => new TracedChannelWorkload(run));
            var trace = ((TracedChannelWorkload)run.Workloads[0]).Trace;
            Play(run, trace);
            Assert.Contains("receiver Read", trace.Steps);
        });

    // These runs include a catch-up that fails, and an instance that has left and is given up.
    [Fact]
    public void Runs_of_a_cache_are_traced() => RandomRuns.Play(27, 29, randomSeed =>
        {
            var scenario = TracedCacheWorkload.ScenarioOf(randomSeed);
            var run = new FaultRun(scenario, run => new TracedCacheWorkload(run));
            var trace = ((TracedCacheWorkload)run.Workloads[0]).Trace;
            Play(run, trace);
            Assert.Contains("reader EndCatchUp", trace.Steps);
        });

    [Fact]
    public void Runs_of_the_shared_state_are_traced() => RandomRuns.Play(1, 4, randomSeed =>
        {
            var scenario = TracedStateWorkload.ScenarioOf(randomSeed);
            var run = new FaultRun(scenario, run => new TracedStateWorkload(run));
            var trace = ((TracedStateWorkload)run.Workloads[0]).Trace;
            Play(run, trace);
            Assert.Contains("member End", trace.Steps);
        });

    private static void Play(FaultRun run, StepTrace trace)
    {
        try
        {
            run.Play();
        }
        finally
        {
            trace.Save(run.Scenario.RandomSeed);
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"Seed {run.Scenario.RandomSeed}:\n{run.Timeline.Print(withDetails: false)}"
            );
        }
    }
}
