using System.Diagnostics;
using System.Text.Json;
using System.Threading.RateLimiting;
using Swim.Host;
using Swim.Partitioning;
using Swim.Web;
using static Swim.Released.User.Tour;

namespace Swim.Released.User;

/// <summary>Two web applications use workers, the witness, rate limits, sessions and presence.</summary>
internal static class WorkerTour
{
    public static async Task RunAsync(CancellationToken stop)
    {
        var folder = Directory.CreateTempSubdirectory("swim-tour-");
        var database = $"Data Source={Path.Combine(folder.FullName, "witness.sqlite")};Pooling=false";
        var key = $"Swim:Keys:0={SwimKey.Create().Reveal()}";

        await using (var first = await WorkerSite.StartAsync("first", database, [key], stop))
        {
            string[] joining = [key, $"Swim:Seeds:0={first.Cluster.LocalEndPoint}", "Swim:JoinTimeout=30s"];
            await using var second = await WorkerSite.StartAsync("second", database, joining, stop);

            await RunWorkersAsync(first, second, stop);
            await CancelRunAsync(first, second, stop);
            await AskWitnessAsync(second, stop);
            await LimitRequestsAsync(first, second, stop);
            await LimitWorkAsync(first, second, stop);
            await ReturnToSessionAsync(first, second, stop);
            await SendBaggageAsync(first, stop);
            await TrackAsync(first, second, stop);
            Say("a hash from its value", KeyHash.FromValue(KeyHash.Of("cart").Value) == KeyHash.Of("cart"));
        }

        // The thread of a witness closes its connection after the host has stopped, and Windows deletes no open file.
        await UntilAsync(() => Task.FromResult(TryDelete(folder)), stop);
    }

    private static async Task RunWorkersAsync(WorkerSite first, WorkerSite second, CancellationToken stop)
    {
        var runs = first.Runs.Workers.Concat(second.Runs.Workers);
        await UntilAsync(() => Task.FromResult(runs.Count() >= WorkerSite.Tenants.Length), stop);
        var texts = runs.Select(run => $"{run.Key} {run.Attempt} {run.HolderNumber > 0}");
        Say("the workers", string.Join(", ", texts.Order(StringComparer.Ordinal)));
    }

    private static async Task CancelRunAsync(WorkerSite first, WorkerSite second, CancellationToken stop)
    {
        var running = ClusterJob.RunNowAsync(first.Cluster, "import", stop);
        await await Task.WhenAny(first.Runs.Import.Task, second.Runs.Import.Task, running);
        var record = await ClusterJob.CancelRunAsync(second.Cluster, "import", stop);
        Say("a cancelled run", $"{record?.Run.Name} {(await running).Outcome}");
    }

    private static async Task AskWitnessAsync(WorkerSite site, CancellationToken stop)
    {
        JsonElement[] rows = [];
        await UntilAsync(
            async () =>
            {
                var page = JsonElement.Parse(await site.Http.GetStringAsync("/swim/pages/witness", stop));
                rows = [.. page.GetProperty("tables")[0].GetProperty("rows").EnumerateArray()];
                return rows.Count(row => row.GetProperty("status").GetString() == "ok") == 2;
            },
            stop
        );
        Say("the tables of the witness", string.Join(", ", rows.Select(row => row.GetProperty("table"))));
    }

    private static async Task LimitRequestsAsync(WorkerSite first, WorkerSite second, CancellationToken stop)
    {
        foreach (var site in new[] { first, second, first, second })
        {
            using var response = await site.Http.GetAsync("/search", stop);
            Say("a limited request", response.StatusCode);
        }
    }

    private static async Task LimitWorkAsync(WorkerSite first, WorkerSite second, CancellationToken stop)
    {
        var hour = TimeSpan.FromHours(1);
        await TakeTwiceAsync("sliding", limit => limit.CreateSlidingWindowLimiter(
                new()
                {
                    PermitLimit = 1,
                    Window = hour,
                    SegmentsPerWindow = 4,
                }
            ));
        await TakeTwiceAsync("bucket", limit => limit.CreateTokenBucketLimiter(
                new()
                {
                    TokenLimit = 1,
                    TokensPerPeriod = 1,
                    ReplenishmentPeriod = hour,
                }
            ));
        await TakeTwiceAsync("concurrent", limit =>
            limit.CreateConcurrencyLimiter(new() { PermitLimit = 1 })
        );

        async Task TakeTwiceAsync(string name, Func<SwimRateLimit, RateLimiter> create)
        {
            await using var here = create(first.Services.GetSwimRateLimit(name));
            await using var there = create(second.Services.GetSwimRateLimit(name));
            using var earlier = await here.AcquireAsync(1, stop);
            using var later = await there.AcquireAsync(1, stop);
            Say($"the only permit of the limit {name}", $"{earlier.IsAcquired}, then {later.IsAcquired}");
        }
    }

    private static async Task ReturnToSessionAsync(
        WorkerSite first,
        WorkerSite second,
        CancellationToken stop
    )
    {
        using var begun = await first.Http.GetAsync("/visits", stop);
        var cookies = begun.Headers.GetValues("Set-Cookie").Select(cookie => cookie.Split(';')[0]);
        using var request = new HttpRequestMessage(HttpMethod.Get, "/visits");
        request.Headers.Add("Cookie", string.Join("; ", cookies));
        using var continued = await second.Http.SendAsync(request, stop);
        Say("a session through another instance", await continued.Content.ReadAsStringAsync(stop));
    }

    private static async Task SendBaggageAsync(WorkerSite site, CancellationToken stop)
    {
        using var activity = new Activity("order").AddBaggage("tenant", "north").Start();
        var target = MessageTarget.Named("second");
        var messenger = site.Get<ISwimMessenger>();
        Say("baggage", await messenger.CallAsync(target, "baggage", "", TimeSpan.FromSeconds(30), stop));
    }

    private static async Task TrackAsync(WorkerSite first, WorkerSite second, CancellationToken stop)
    {
        var presence = second.Get<ISwimPresence>();
        await using var changes = presence.WatchAsync("room", stop).GetAsyncEnumerator(stop);
        await SayChangeAsync();

        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using (var connection = first.Get<ISwimPresence>().Track("ann", "at work", closed.SetResult))
        {
            connection.Join("room", "typing");
            await SayChangeAsync();
            Say("a user in a group", (await presence.ListAsync("room", cancellationToken: stop)).Single());
            await UntilAsync(async () => await presence.IsOnlineAsync("ann", stop), stop);
            Say("an online user", await presence.FindAsync("ann", cancellationToken: stop));
            Say("closed connections", await presence.DisconnectAsync("ann", stop));
            await closed.Task.WaitAsync(stop);
        }

        await SayChangeAsync();

        async Task SayChangeAsync()
        {
            await changes.MoveNextAsync();
            Say("a change of presence", changes.Current);
        }
    }

    private static bool TryDelete(DirectoryInfo folder)
    {
        try
        {
            folder.Delete(recursive: true);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task UntilAsync(Func<Task<bool>> holds, CancellationToken stop)
    {
        using var glance = new PeriodicTimer(TimeSpan.FromMilliseconds(20));

        while (!await holds())
        {
            await glance.WaitForNextTickAsync(stop);
        }
    }
}
