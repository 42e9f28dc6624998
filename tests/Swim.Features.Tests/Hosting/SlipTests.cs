using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Partitioning;

namespace Swim.Features.Tests;

/// <summary>A slip in the settings or in a job of a service does no harm in silence.</summary>
public sealed class SlipTests : IDisposable
{
    private const string Key = "Gx6yw8pgqsjtl7UrJA7h6EabiIDzxwng3GwoBGfeeno=";

    private readonly Folder _folder = new();
    private readonly TestLog _log = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Swim:KeysFile=FILE|Swim:MembersFile=FILE", "MembersFile and KeysFile name one file")]
    [InlineData("Swim:SeedsFile=FILE|Swim:MembersFile=FILE", "MembersFile and SeedsFile name one file")]
    [InlineData("Swim_Seeds=a", "No member reads Swim_Seeds. Did you mean Swim__Seeds")]
    [InlineData("SWIM_KEYS_FILE=FILE", "No member reads SWIM_KEYS_FILE")]
    [InlineData("Swim.Keys.0=" + Key, "No member reads Swim.Keys.0")]
    [InlineData("SWIM_KEYS=other|Swim:Keys=" + Key, "No member reads SWIM_KEYS")]
    [InlineData("SWIM_KEY=other|Swim:Keys=" + Key, "No member reads SWIM_KEY. Did you mean Swim__Keys")]
    [InlineData("Swim:Bind=eth0", "set Bind to :7946 and Advertise to eth0")]
    public async Task What_would_cost_keys_or_a_file_stops_the_start(string settings, string message)
    {
        using var host = Create(settings);
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() =>
            host.StartAsync(Deadline.Token)
        );
        Assert.Contains(message, refused.Message);
    }

    [Theory]
    [InlineData("SWIM_KEYS=" + Key + "|Swim:Keys:0=" + Key)]
    [InlineData("Swim:Tags=note=two words,role=web")]
    [InlineData("SWIM_SEEDS=a|Swim:IgnoredSettings=SWIM_SEEDS|SWIM_API_KEYS=b|Vault:Keys=c")]
    [InlineData("Swim:Keys=" + Key + " # as keygen prints it")]
    [InlineData("Swim:KeysFile=FILE\r")]
    public async Task What_may_be_meant_starts_without_a_warning(string settings)
    {
        using var host = Create(settings);
        await host.StartAsync(Deadline.Token);
        await host.Services.GetMemberContext("").FlushLogAsync().Within("the log is written");
        Assert.DoesNotContain(_log.Entries(), entry => entry.Level == LogLevel.Warning);
    }

    [Fact]
    public async Task A_drain_that_takes_all_the_time_of_the_host_is_named_and_the_member_leaves()
    {
        await using var cluster = new TestCluster();
        using var patience = new CancellationTokenSource();
        using var host = Create(
            $"Swim:DrainTime=1h|Swim:JoinTimeout=30|Swim:Seeds={cluster.Start().LocalEndPoint}"
        );
        await host.StartAsync(Deadline.Token);
        var stopping = host.StopAsync(patience.Token);
        await Deadline.UntilAsync(
            () => host.Cluster.GetMetadata(host.Cluster.Identity).IsDraining,
            () => "it drains"
        );
        await patience.CancelAsync();
        await stopping;
        Assert.Contains(_log.Entries(), entry => entry.Message.Contains("ShutdownTimeout"));
        Assert.True(host.Cluster.Snapshot.HasLeft);
    }

    [Fact]
    public async Task A_link_to_the_file_of_keys_is_no_file_of_members()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need a privilege.");
        File.CreateSymbolicLink(_folder["file.link"], _folder["file"]);
        using var host = Create("Swim:KeysFile=FILE|Swim:MembersFile=FILE.link");
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() =>
            host.StartAsync(Deadline.Token)
        );
        Assert.Contains("name one file", refused.Message);
    }

    [Fact]
    public async Task Keys_that_code_sets_beside_a_file_of_keys_stop_the_start()
    {
        using var host = Create("Swim:KeysFile=FILE", swim =>
            swim.Configure(options => options.Keys.Add(Key))
        );
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() =>
            host.StartAsync(Deadline.Token)
        );
        Assert.Contains("Set one of them", refused.Message);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_log_that_stalls_and_a_job_that_is_slow_to_end_hold_up_no_run_and_no_drain()
    {
        await using var cluster = new TestCluster();
        using var patience = new CancellationTokenSource();
        var (stall, deaf) = (new TaskCompletionSource(), new TestLog());
        using var host = Create(
            $"Swim:Name=a|Swim:DrainTime=1h|Swim:JoinTimeout=30|Swim:Seeds={cluster.Start().LocalEndPoint}",
            swim =>
                swim.AddClusterJob<Deaf>(options =>
                        (options.SettleTime, options.Filter) = (
                            TimeSpan.FromMilliseconds(1),
                            new() { Names = ["a"] }
                        )
                    )
                    .Services.AddSingleton(new Deaf(new Logger<Deaf>(deaf)))
        );

        // The entries of the host itself are not ours to queue.
        _log.OnLog = entry =>
            (
                entry.Message.Contains("The job ") || entry.Message.Contains("drains")
                    ? stall.Task
                    : Task.CompletedTask
            ).Wait();
        await host.StartAsync(Deadline.Token);
        await deaf.UntilAsync(Deaf.Runs, 1, "the job begins");
        var stopping = Task.Run(() => host.StopAsync(patience.Token), Deadline.Token);
        await Deadline.UntilAsync(
            () => host.Cluster.GetMetadata(host.Cluster.Identity).IsDraining,
            () => "it drains"
        );
        stall.SetResult();
        await patience.CancelAsync();
        await stopping.Within("the host stops");
    }

    [Fact]
    public void The_binder_of_dotnet_reads_a_schedule() =>
        Assert.Equal(
            "0 3 * * *",
            $"{TestHost.Configuration(("Schedule", "0 3 * * *")).Get<ClusterJobOptions>()!.Schedule}"
        );

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_job_that_ignores_its_cancellation_is_named_and_keeps_no_host_from_ending()
    {
        using var patience = new CancellationTokenSource();
        var host = Create("Swim:Name=a", swim =>
            swim.AddClusterJob<Deaf>(options => options.SettleTime = TimeSpan.FromMilliseconds(1))
        );
        await host.StartAsync(Deadline.Token);
        await _log.UntilAsync(Deaf.Runs, 1, "the job begins");
        var stopping = host.StopAsync(patience.Token);
        await _log.UntilAsync(Deaf.DoesNotEnd, 1, "the job is named");
        await patience.CancelAsync();
        await stopping.Within("the host stops");
        Assert.True(host.Cluster.Snapshot.HasLeft);
        await Task.Run(host.Dispose, Deadline.Token).Within("the host ends", Deadline.Generous / 2);
    }

    private TestHost Create(string settings, Action<ISwimBuilder>? add = null)
    {
        File.WriteAllText(_folder["file"], Key);
        var values = $"Swim:Bind=127.0.0.1:0|Swim:AcknowledgedChecks=no-key,no-seeds|{settings}"
            .Replace("=FILE", $"={_folder["file"]}")
            .Split('|')
            .Select(each => each.Split('=', 2))
            .Reverse()
            .DistinctBy(pair => pair[0])
            .Select(pair => (pair[0], pair[1]));

        return TestHost.Create(services =>
        {
            services.AddSingleton(TestHost.Configuration([.. values])).AddSingleton<ILoggerFactory>(_log);
            var swim = services.AddSwim();
            add?.Invoke(swim);
        });
    }

    private sealed class Deaf(ILogger<Deaf> logger) : IClusterJob
    {
        public const int Runs = 1000;
        public const int DoesNotEnd = 11;

        public Task RunAsync(CancellationToken cancellationToken)
        {
            logger.Log(LogLevel.Information, Runs, "runs", null, (text, _) => text);
            return new TaskCompletionSource().Task;
        }
    }
}
