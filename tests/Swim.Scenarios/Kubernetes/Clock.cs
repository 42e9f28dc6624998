using System.Diagnostics;

namespace Swim.Scenarios.Kubernetes;

/// <summary>The shop or Kubernetes has not done what a step needs, so the test cannot continue.</summary>
internal sealed class StepFailedException(string message) : Exception(message);

/// <summary>The monotonic clock, which the pods share with this process.</summary>
internal static class Clock
{
    // The timeout of a wait. After a pod has vanished without a sign, caches return to normal only when the seeds have not listed it for two minutes.
    private const double MaxWaitSeconds = 240;

    /// <summary>The current time in seconds.</summary>
    public static double Now => (double)Stopwatch.GetTimestamp() / Stopwatch.Frequency;

    /// <exception cref="StepFailedException">The condition did not hold in time.</exception>
    public static async Task UntilAsync(Func<Task<bool>> holds, string what)
    {
        var deadline = Now + MaxWaitSeconds;

        while (!await holds())
        {
            if (Now > deadline)
            {
                throw new StepFailedException($"Not within {MaxWaitSeconds} s: {what}.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(500));
        }
    }

    public static Task UntilAsync(Func<bool> holds, string what) =>
        UntilAsync(() => Task.FromResult(holds()), what);
}
