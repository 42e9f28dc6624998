using System.Diagnostics;

namespace Swim.Scenarios.Platforms;

/// <summary>Polls for a condition, with a deadline.</summary>
internal static class Wait
{
    /// <summary>
    /// The deadline of each wait. It is long because a member under qemu on a busy machine needs minutes
    /// to start.
    /// </summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromMinutes(8);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Waits until the condition holds.</summary>
    /// <param name="describe">Says what was expected. It is called only after the deadline.</param>
    /// <param name="condition">Is called until it returns true.</param>
    public static async Task UntilAsync(Func<string> describe, Func<Task<bool>> condition)
    {
        var clock = Stopwatch.StartNew();

        while (!await condition())
        {
            if (clock.Elapsed > Deadline)
            {
                throw new TimeoutException($"Waited for {Deadline} in vain: {describe()}.");
            }

            await Task.Delay(Interval);
        }
    }
}
