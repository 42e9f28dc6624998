using System.Threading.RateLimiting;
using Microsoft.Data.Sqlite;
using Swim.Host;
using Swim.Partitioning;
using Swim.Web;

namespace Swim.Released.Mixed;

/// <content>Keyed workers, the witness, a rate limit, presence and sessions with affinity.</content>
internal sealed partial class ShopService
{
    private ISwimPresence Presence => Get<ISwimPresence>();

    private PartitionedRateLimiter<string> Orders =>
        field ??= PartitionedRateLimiter.Create<string, string>(key =>
            _app.Services.GetSwimRateLimit("orders")
                .GetFixedWindowLimiter(key, _ =>
                    new() { PermitLimit = settings.GetValue<int>("Permits"), Window = TimeSpan.FromHours(1) }
                )
        );

    private void AddWorkersAndLimits(ISwimBuilder swim)
    {
        swim.AddDatabaseWitness(SqliteFactory.Instance, $"Data Source={settings["WitnessFile"]}");
        swim.AddKeyedWorkers<Tenant>(
            (_, _) => Task.FromResult(settings["Tenants"]!.Split(',').AsEnumerable()),
            options => options.SettleTime = SettleTime
        );

        // No instance may decide by its share because the machine is busy, so this is the longest time that is allowed.
        swim.AddClusterRateLimits(options => options.OwnerTimeout = TimeSpan.FromSeconds(2));
        _commands["order"] = async keys => await Task.WhenAll(keys.Select(OrderAsync));

        AddPresence(swim);

        swim.AddInstanceAffinity();
        swim.Services.AddDistributedMemoryCache().AddSession().AddAuthorization();
    }

    private void MapSessionsAndDashboard(WebApplication app)
    {
        app.UseSession();
        app.MapGet("/visits", (HttpContext context) => Visit(context.Session));
        app.MapSwim("/swim").RequireAuthorization(policy => policy.RequireAssertion(_ => true));
    }

    private void AddPresence(ISwimBuilder swim)
    {
        swim.AddClusterPresence(options => options.LeaveDelay = TimeSpan.FromMilliseconds(200));
        Answer("enter", words => Enter(user: words[0], group: words[1], data: words[2]));
        _commands["present"] = async words =>
            (await Presence.ListAsync(words[0])).Select(user => $"{user.UserId} {user.Data}");
        _commands["online"] = async words => await Presence.IsOnlineAsync(words[0]);
        _commands["disconnect"] = async words => await Presence.DisconnectAsync(words[0]);
    }

    /// <summary>The connection lasts until this process stops, or until any instance disconnects its user.</summary>
    private string Enter(string user, string group, string data)
    {
        ISwimPresenceHandle? connection = null;
        connection = Presence.Track(user, close: () => connection!.Dispose());
        connection.Join(group, data);
        return user;
    }

    private async Task<bool> OrderAsync(string key)
    {
        using var lease = await Orders.AcquireAsync(key);
        return lease.IsAcquired;
    }

    private string Visit(ISession session)
    {
        var visits = (session.GetInt32("visits") ?? 0) + 1;
        session.SetInt32("visits", visits);
        return $"visit {visits} at {Name}";
    }

    private sealed class Tenant : ISwimKeyedWorker
    {
        public Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken) =>
            Run.NoteAsync($"Tenant {run.Key}", () => Task.Delay(Timeout.Infinite, cancellationToken));
    }
}
