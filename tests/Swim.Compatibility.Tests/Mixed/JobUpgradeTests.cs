namespace Swim.Compatibility.Tests.Mixed;

/// <summary>
/// R22.7: the processes of a service are replaced one by one, to today and back. Meanwhile one job runs all the time, another is due every
/// second, users are logged in, and the processes run workers, count a rate limit, and share presence, sessions, flags and invalidations.
/// </summary>
[Collection(nameof(MixedClusters))]
public sealed class JobUpgradeTests
{
    private const int Instances = 2;

    [Fact]
    public async Task No_run_overlaps_no_user_is_logged_out_and_no_count_is_lost_during_an_upgrade_and_a_rollback()
    {
        await using var cluster = new ShopCluster();
        var logins = new List<Login>();
        var limit = new OrderLimit();
        ReleasedProgram[] route = [ReleasedProgram.Previous, ReleasedProgram.Today, ReleasedProgram.Previous];

        foreach (var program in route.SelectMany(program => Enumerable.Repeat(program, Instances)))
        {
            var added = await cluster.AddAsync(program);
            await StateChecks.AllAreLoggedInAsync(logins, cluster.Serving);
            logins.Add(await added.LogInWithNewKeyAsync($"user-of-{added.Name}"));
            await ShareStateAsync(cluster.Serving, added, limit);
            await cluster.JobsRunAsync();

            if (cluster.Serving.Count > Instances)
            {
                await StopOldestAsync(cluster);
                await StateChecks.AllAreLoggedInAsync(logins, cluster.Serving);
                await cluster.JobsRunAsync();
            }
        }

        await limit.AssertExactAsync(cluster.Serving);
        var runs = await cluster.StopAndCheckRunsAsync();

        // Otherwise the absence of overlaps would say nothing about one of the releases.
        Assert.All(["Watch", "Report", "Tenant"], job => Assert.Empty(route.Except(ProgramsThatRan(job))));

        IEnumerable<ReleasedProgram> ProgramsThatRan(string job) =>
            runs.Where(run => run.Job.StartsWith(job, StringComparison.Ordinal))
                .Select(run => run.Shop.Program);
    }

    [Fact]
    public async Task The_previous_release_continues_from_the_file_that_today_has_written()
    {
        using var folder = new Folder();
        await using var cluster = new ShopCluster();
        var file = $"LastRunFile={folder["shared"]}";
        var writer = await cluster.AddAsync(ReleasedProgram.Today, file);
        await LastRunAtAsync(writer);
        await cluster.StopAsync(writer);
        var lines = await File.ReadAllLinesAsync(folder["shared"], Deadline.Token);
        Assert.StartsWith("schedule ", lines[1]);

        var reader = await cluster.AddAsync(ReleasedProgram.Previous, file, "SettleTime=01:00:00");

        Assert.Equal(lines[0], $"ran {(await LastRunAtAsync(reader)).UtcDateTime:O}");
    }

    private static async Task<DateTimeOffset> LastRunAtAsync(Shop shop)
    {
        JsonElement known = default;
        await Deadline.PollAsync(
            async () => (known = await shop.Process.AskAsync("last-run")).GetString() is not null,
            () => $"{shop.Name} knows a last run",
            MemberProcess.LookPause
        );
        return known.GetDateTimeOffset();
    }

    private static async Task ShareStateAsync(IReadOnlyList<Shop> shops, Shop added, OrderLimit limit)
    {
        await limit.BeginAtAsync(added);
        await StateChecks.EnterLobbyAsync(added);
        await StateChecks.LobbyIsSharedAsync(shops);
        await StateChecks.WitnessWorksAsync(shops);

        foreach (var older in shops.Except([added]))
        {
            await StateChecks.SessionReturnsAsync(added, older);
            await StateChecks.SessionReturnsAsync(older, added);
        }

        await StateChecks.FlagIsWatchedAsync(added, shops);
        await StateChecks.InvalidationsArriveAsync(shops);
    }

    /// <summary>R17.8: a flag that is written just before a stop reaches the instances that stay.</summary>
    private static async Task StopOldestAsync(ShopCluster cluster)
    {
        var oldest = cluster.Serving[0];
        var farewell = $"farewell-of-{oldest.Name}";
        await oldest.AskAsync($"flag writer {farewell}");
        await cluster.StopAsync(oldest);
        await StateChecks.FlagIsAsync(farewell, cluster.Serving);
        await StateChecks.LobbyIsSharedAsync(cluster.Serving);
    }
}
