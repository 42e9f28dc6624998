namespace Swim.Features.Tests;

/// <summary>R20.15: the runs of jobs and workers begin although the system refuses their threads.</summary>
[Collection(nameof(Alone))]
public sealed class WorkThreadShortageTests
{
    [Fact]
    public async Task Runs_begin_on_one_thread_of_the_pool_during_a_shortage_and_on_their_own_after_it()
    {
        using var system = new RefusedThreads();
        var threads = new WorkThreads();
        using var release = new ManualResetEventSlim();
        var blocks = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        system.Begin(only: "Swim work");

        Assert.True(await IsOnPoolAsync(() => { }).Within("a run begins"));
        var first = IsOnPoolAsync(Block);
        await blocks.Task.Within("the next run begins");
        var second = IsOnPoolAsync(release.Set);
        await system.RefusedAsync("Swim work", times: system.CountOf("Swim work") + 2);
        system.End();

        Assert.False(await second.Within("the last run begins"));
        Assert.True(await first);

        void Block()
        {
            blocks.SetResult();
            release.Wait(Deadline.Token);
        }

        Task<bool> IsOnPoolAsync(Action work)
        {
            var result = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            threads.OnCompleted(() =>
            {
                work();
                result.SetResult(Thread.CurrentThread.IsThreadPoolThread);
            });
            return result.Task;
        }
    }
}
