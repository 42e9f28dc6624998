using System.Diagnostics;

namespace Swim.TestKit;

/// <summary>
/// Waiting for something with an end: what does not come in time fails and says what it was. The time
/// is generous, for a loaded machine; tests that assert a bound measure it themselves.
/// </summary>
public static class Deadline
{
    /// <summary>
    /// The usual limit, 30 seconds. The mutation tests shorten it with <c>SWIM_DEADLINE_SECONDS</c>, because they expect
    /// many waits to fail.
    /// </summary>
    public static readonly TimeSpan Generous = TimeSpan.FromSeconds(
        int.TryParse(Environment.GetEnvironmentVariable("SWIM_DEADLINE_SECONDS"), out var seconds)
            ? seconds
            : 30
    );

    /// <summary>
    /// The limit of <see cref="Token"/>. It is longer than <see cref="Generous"/>, because a wait that has both limits
    /// should fail with the one that says what was expected, and because some tokens serve a whole test.
    /// </summary>
    public static readonly TimeSpan Longest = TimeSpan.FromMinutes(2);

    /// <summary>A new token that is cancelled after <see cref="Longest"/>, or when the test run is cancelled.</summary>
    public static CancellationToken Token => TokenFor(Longest);

    private static CancellationToken RunCancelled => TestContext.Current.CancellationToken;

    /// <summary>A new token that is cancelled after this time, or when the test run is cancelled.</summary>
    public static CancellationToken TokenFor(TimeSpan limit)
    {
        // The source is not disposed, because that would stop its timer while the caller still uses the token.
        var source = CancellationTokenSource.CreateLinkedTokenSource(RunCancelled);
        source.CancelAfter(limit);
        return source.Token;
    }

    public static async Task<T> Within<T>(this Task<T> task, string what, TimeSpan? atMost = null)
    {
        await ((Task)task).Within(what, atMost);
        return await task;
    }

    public static async Task Within(this Task task, string what, TimeSpan? atMost = null)
    {
        var limit = atMost ?? Generous;

        try
        {
            await task.WaitAsync(limit, RunCancelled);
        }
        catch (TimeoutException) when (!task.IsCompleted)
        {
            Assert.Fail($"not within {limit.TotalSeconds} s: {what}");
        }
    }

    public static Task Within(this ValueTask task, string what, TimeSpan? atMost = null) =>
        task.AsTask().Within(what, atMost);

    /// <summary>
    /// Waits until a process has exited, and returns its standard output. A process that runs for more than
    /// <see cref="Longest"/> is killed. This method does not use xUnit, so that the Expecto suites can call it.
    /// </summary>
    public static string ReadOutput(Process process)
    {
        var output = process.StandardOutput.ReadToEndAsync();

        if (!process.WaitForExit(Longest))
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{process.StartInfo.FileName} did not exit within {Longest}.");
        }

        return output.WaitAsync(Generous).GetAwaiter().GetResult();
    }

    /// <summary>
    /// Waits for figures without events, such as counters: reads them repeatedly. Whatever tells
    /// of itself is waited for by that instead.
    /// </summary>
    public static async Task UntilAsync(Func<bool> holds, Func<string> what, TimeSpan? atMost = null)
    {
        var limit = atMost ?? Generous;
        using var glance = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(RunCancelled);
        deadline.CancelAfter(limit);

        try
        {
            while (!holds())
            {
                await glance.WaitForNextTickAsync(deadline.Token);
            }
        }
        catch (OperationCanceledException) when (!RunCancelled.IsCancellationRequested)
        {
            Assert.Fail($"not within {limit.TotalSeconds} s: {what()}");
        }
    }

    /// <summary>Waits for a condition that takes time to read, such as one that asks another process: reads it repeatedly.</summary>
    /// <param name="holds">Reads the condition.</param>
    /// <param name="what">Says what was expected.</param>
    /// <param name="pause">The time between two readings, 5 ms by default.</param>
    public static async Task PollAsync(Func<Task<bool>> holds, Func<string> what, TimeSpan? pause = null)
    {
        using var glance = new PeriodicTimer(pause ?? TimeSpan.FromMilliseconds(5));
        var deadline = TokenFor(Generous);

        try
        {
            while (!await holds().WaitAsync(deadline))
            {
                await glance.WaitForNextTickAsync(deadline);
            }
        }
        catch (OperationCanceledException)
            when (deadline.IsCancellationRequested && !RunCancelled.IsCancellationRequested)
        {
            Assert.Fail($"not within {Generous.TotalSeconds} s: {what()}");
        }
    }
}
