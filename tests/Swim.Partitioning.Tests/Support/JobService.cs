using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Partitioning.Tests.Support;

/// <summary>A service with jobs, which keeps its log and its runs. Disposing stops it.</summary>
internal sealed class JobService : TestHost
{
    /// <summary>A schedule that is not due during a test, because it names a day half a year away.</summary>
    public static readonly string NotSoon = $"0 0 1 {DateTime.UtcNow.AddMonths(6).Month} *";

    public static readonly TimeSpan ShortSettleTime = TimeSpan.FromMilliseconds(50);

    private JobService(Action<ISwimBuilder> add, JobService? seed, string? application = null)
    {
        Builder.Environment.ApplicationName = application ?? Builder.Environment.ApplicationName;
        Builder.Services.AddSingleton(this).AddHealthChecks().AddSwimJobs();
        add(AddMember(seed?.Cluster));
    }

    /// <summary>The runs of <see cref="Report"/> that have begun here, as they were injected.</summary>
    public ConcurrentQueue<JobRun> Runs { get; } = [];

    /// <summary>What a run of <see cref="Report"/> does.</summary>
    public Func<CancellationToken, Task> Work { get; set; } = _ => Task.CompletedTask;

    public static Task<JobService> StartAsync(
        Action<ISwimBuilder> add,
        JobService? seed = null,
        string? application = null
    ) => new JobService(add, seed, application).StartedAsync();

    /// <summary>Starts a service with the job <see cref="Report"/>, which by default runs only on request.</summary>
    public static Task<JobService> WithReportAsync(
        Action<ClusterJobOptions>? configure = null,
        JobService? seed = null,
        Func<CancellationToken, Task>? work = null
    )
    {
        var service = new JobService(swim => swim.AddClusterJob<Report>(Configure), seed);
        service.Work = work ?? service.Work;
        return service.StartedAsync();

        void Configure(ClusterJobOptions options)
        {
            options.Schedule = NotSoon;
            options.SettleTime = seed is null ? ShortSettleTime : JoinerSettleTime;
            configure?.Invoke(options);
        }
    }

    public static Task UntilCancelledAsync(CancellationToken token) => Task.Delay(Timeout.Infinite, token);

    /// <summary>Requests a run of the only job or leader if <paramref name="runs"/> is true, and otherwise only asks whether a run could begin now.</summary>
    public Task<RunNowReply> AskAsync(bool runs)
    {
        var reply = new TaskCompletionSource<RunNowReply>();
        MemberJobs.Of(Cluster).Runners[0].Ask(runs, reply.SetResult);
        return reply.Task.Within("it answers");
    }

    public Task<JobRunRecord> RunNowAsync(string name = nameof(Report)) =>
        ClusterJob.RunNowAsync(Cluster, name, Deadline.Token).Within($"{name} runs on request");

    /// <summary>Waits until this member knows that another has jobs, and both have each other's metadata.</summary>
    public async Task KnowsJobsOfAsync(JobService other)
    {
        await Deadline.UntilAsync(
            () => MemberJobs.AreAt(Cluster.GetMetadata(other.Cluster.Identity)),
            () => "it learns that the other member has jobs"
        );
        await Acquaintance.WaitAsync([Cluster, other.Cluster]);
    }

    /// <summary>Waits until the recent runs, as this member knows them, have one with this outcome.</summary>
    public async Task<JobRunRecord> LearnsOfAsync(JobOutcome outcome, string name = nameof(Report))
    {
        JobRunRecord? found = null;
        await Deadline.UntilAsync(
            () => (found = Recent().FirstOrDefault(run => run.Outcome == outcome)) is not null,
            () => $"a run is {outcome}, among [{string.Join(", ", Recent())}]. {Log}"
        );
        return found!;

        IReadOnlyList<JobRunRecord> Recent() => ClusterJob.RecentRunsOf(Cluster, name);
    }

    public Task StopAsync() => StopAsync(Deadline.Token).Within("the service stops");
}

/// <summary>The job of a <see cref="JobService"/>.</summary>
internal sealed class Report(JobService service, JobRun run) : IClusterJob
{
    public Task RunAsync(CancellationToken cancellationToken)
    {
        service.Runs.Enqueue(run);
        return service.Work(cancellationToken);
    }
}
