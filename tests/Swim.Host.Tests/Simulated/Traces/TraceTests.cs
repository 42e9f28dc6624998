namespace Swim.Host.Tests.Simulated;

/// <summary>Plays the days whose traces <c>tla/check --traces</c> follows, and writes these to the folder that SWIM_TRACES names.</summary>
public sealed class TraceTests
{
    [Fact]
    public void Days_of_a_channel_are_traced() =>
        RandomRuns.Play(
            1,
            6,
            randomSeed =>
            {
                var day = new TracedChannelDay(randomSeed);
                Play(day.Play, day.Trace, randomSeed);
                Assert.Contains("receiver Read", day.Trace.Steps);
            }
        );

    // These days include a catch-up that fails, and an instance that has left and is given up.
    [Fact]
    public void Days_of_a_cache_are_traced() =>
        RandomRuns.Play(
            8,
            13,
            randomSeed =>
            {
                var day = new TracedCacheDay(randomSeed);
                Play(day.Play, day.Trace, randomSeed);
                Assert.Contains("reader EndCatchUp", day.Trace.Steps);
            }
        );

    private static void Play(Action day, StepTrace trace, int randomSeed)
    {
        try
        {
            day();
        }
        finally
        {
            trace.Save(randomSeed);
        }
    }
}
