using System.Threading.Channels;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Configuration;

namespace Swim.Features.Tests;

/// <summary>One call keeps a test host away from production and from other tests.</summary>
public sealed class TestIsolationTests : NodeTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_member_uses_the_address_seeds_keys_files_or_providers_of_production(
        bool isCalledFirst
    )
    {
        var production = Cluster.Start();
        using var host = await StartAsync(services =>
        {
            _ = isCalledFirst ? services.IsolateSwim() : services;
            AddProduction(services, production);
            _ = isCalledFirst ? services : services.IsolateSwim();
        });

        foreach (var name in new[] { "", "blue" })
        {
            var member = host.Services.GetRequiredKeyedService<SwimService>(name);
            await member.WaitWhileJoiningAsync(Deadline.Token).Within("it acts alone");
            Assert.Equal(member.LocalEndPoint, member.Identity.EndPoint);
            Assert.Equal(IPAddress.Loopback, member.LocalEndPoint.Address);
            Assert.Empty(member.NodeOptions.Seeds);
            Assert.Empty(member.NodeOptions.SeedProviders);
            Assert.Single(member.NodeOptions.Keys);
            Assert.Equal(TimeSpan.Zero, member.Settings.DrainTime);
        }

        Assert.Equal(
            77,
            host.Services.GetRequiredKeyedService<SwimService>("blue").NodeOptions.EventQueueCapacity
        );
        await host.StopAsync(Deadline.Token);
        Assert.Empty(Folder.Files);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Hosts_of_one_test_cluster_find_each_other_in_any_order_and_no_other_host()
    {
        var cluster = new SwimTestCluster();
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            cluster.WaitUntilFormedAsync(Deadline.Token)
        );
        using var stranger = await StartAsync(services => Add(services.IsolateSwim()));
        var hosts = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(JoinAsync)));
        await cluster.WaitUntilFormedAsync(Deadline.Token).Within("three form a cluster");

        foreach (var host in hosts)
        {
            var own = host.Cluster;
            var names = own
                .Members.Select(other => other.Identity)
                .Append(own.Identity)
                .Select(own.GetMetadata);
            Assert.Equal(["web", "web-2", "web-3"], names.Select(metadata => metadata.Name).Order());
            Assert.Equal(3, host.Services.GetRequiredService<ISwimMessenger>().GetReceivers("ping").Count);
            Assert.Equal(2, host.Services.GetRequiredKeyedService<ISwimCluster>("blue").Members.Count);
        }

        await hosts[0].StopAsync(Deadline.Token).Within("a host stops without draining");
        using var replacement = await JoinAsync();
        await cluster.WaitUntilFormedAsync(Deadline.Token).Within("a new host replaces it");
        Assert.Equal(2, replacement.Cluster.Members.Count);
        Assert.Empty(stranger.Cluster.Members);
        Array.ForEach(hosts, host => host.Dispose());

        Task<TestHost> JoinAsync() => StartAsync(services => Add(services.IsolateSwim(cluster)));

        static void Add(IServiceCollection services)
        {
            services
                .AddSwim(options => (options.Name, options.DrainTime) = ("web", TimeSpan.FromHours(1)))
                .AddMessageHandler("ping", (_, _, _) => default);
            services.AddSwim("blue");
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_job_begins_without_its_settle_time_and_leaves_its_file_alone()
    {
        var runs = Channel.CreateUnbounded<bool>();
        using var host = await StartAsync(services =>
            services.AddSingleton(runs.Writer).IsolateSwim().AddSwim().AddClusterJob<Report>(Slow)
        );
        await runs.Reader.ReadAsync(Deadline.Token).AsTask().Within("the job of the container runs");

        var options = new ClusterJobOptions { Name = "function" };
        Slow(options);
        var ran = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stop = new CancellationTokenSource();
        var job = ClusterJob.RunAsync(
            host.Cluster,
            _ => Task.FromResult(ran.TrySetResult()),
            options,
            null,
            stop.Token
        );
        await ran.Task.Within("a job that is a function runs");
        await stop.CancelAsync();
        await job.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
        );
        await host.StopAsync(Deadline.Token);
        Assert.Empty(Folder.Files);

        void Slow(ClusterJobOptions job) =>
            (job.SettleTime, job.Schedule, job.LastRunFile) = (
                TimeSpan.FromHours(1),
                "1s",
                Folder["last-run"]
            );
    }

    [Fact]
    public async Task The_test_has_the_last_word()
    {
        using var host = await StartAsync(services =>
            services.IsolateSwim(configure: options => options.MembersFile = Folder["members"]).AddSwim()
        );
        Assert.Equal(Folder["members"], ((SwimService)host.Cluster).NodeOptions.MembersPath);
    }

    private static async Task<TestHost> StartAsync(Action<IServiceCollection> configure)
    {
        var host = TestHost.Create(configure);
        await host.StartAsync(Deadline.Token).Within("the host starts");
        return host;
    }

    /// <summary>Configures two members as for production: the default member by settings, and the member "blue" in code.</summary>
    private void AddProduction(IServiceCollection services, SwimNode production)
    {
        var address = production.LocalEndPoint;
        services.AddSingleton<IConfiguration>(
            TestHost.Configuration(
                ("Swim:Bind", $"{address}"),
                ("Swim:Advertise", $"{address}"),
                ("Swim:Seeds:0", $"{address}"),
                ("Swim:SeedsFile", Folder["seeds"]),
                ("Swim:MembersFile", Folder["members"]),
                ("Swim:KeysFile", Folder["keys"]),
                ("Swim:Keys", "#{ClusterKey}#"),
                ("Swim:Encryption", "Required"),
                ("Swim:RecordingPath", Folder["recording"]),
                ("Swim:JoinTimeout", "1ms"),
                ("Swim:DrainTime", "1h")
            )
        );
        services.AddSwim().AddDatabaseSeeds(SqliteFactory.Instance, $"Data Source={Folder["seeds.db"]}");
        services.AddSwim("blue").AddSeeds(_ => throw new InvalidOperationException("a provider was created"));
        services.AddKeyedSingleton<ISwimKeyProvider>("blue", (_, _) => new FileKeyProvider(Folder["keys"]));
        services.PostConfigure<SwimOptions>("blue", options =>
        {
            options.DrainTime = TimeSpan.FromHours(1);
            options.ConfigureNode = node =>
                node with
                {
                    BindEndPoint = address,
                    AdvertiseEndPoint = address,
                    Seeds = [SeedAddress.Parse($"{address}")],
                    SeedProviders = [new StaticSeedProvider(SeedAddress.Parse($"{address}"))],
                    MembersPath = Folder["blue-members"],
                    RecordingPath = Folder["blue-recording"],
                    Keys = [],
                    EventQueueCapacity = 77,
                };
        });
    }

    private sealed class Report(ChannelWriter<bool> runs) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) =>
            runs.WriteAsync(true, cancellationToken).AsTask();
    }
}
