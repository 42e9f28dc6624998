using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>The stop of a member cancels a scheduled run.</summary>
public sealed class LastMemberTests
{
    [Theory]
    [InlineData("alone", true)]
    [InlineData("with a peer", false)]
    [InlineData("with a file", false)]
    public async Task R22_6_A_stop_logs_an_error_only_for_a_run_that_nothing_can_repeat(string how, bool logs)
    {
        using var folder = new Folder();
        var begun = new TaskCompletionSource<JobRun>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var host = await TestHost.Create(Add).StartedAsync();
        var run = await begun.Task.Within("the run begins");
        await using var peer = how == "with a peer" ? await TestHost.StartMemberAsync(host.Cluster) : null;
        await host.Cluster.SeesAsync(peer is null ? 0 : 1);

        await host.EndAsync(stops: true);

        Assert.Equal(
            logs ? [true] : [],
            from entry in host.Log.GetSnapshot()
            where entry.Level == LogLevel.Error
            select entry.Message.Contains($"Invoices for {run.ScheduledAt:u}")
        );

        void Add(ISwimBuilder swim)
        {
            swim.Services.AddSingleton(begun);
            swim.AddClusterJob<Invoices>(job =>
            {
                job.Schedule = "1s";
                job.SettleTime = TimeSpan.FromMilliseconds(200);
                job.LastRunFile = how == "with a file" ? folder["last-run"] : null;
            });
        }
    }

    private sealed class Invoices(TaskCompletionSource<JobRun> begun, JobRun run) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken)
        {
            begun.TrySetResult(run);
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }
}
