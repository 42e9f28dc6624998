using System.Globalization;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Swim.Web.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>The steps of <c>docs/moving-from-redis.md</c> for SignalR, with Microsoft's backplane on a real Redis.</summary>
public sealed class HubBridgeTests : HubFarm
{
    private readonly List<(HubServer Server, Reader Reader)> _running = [];
    private int _sent;

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Rolling_deployments_from_Redis_to_Swim_and_back_lose_and_repeat_no_message()
    {
        Needs.Redis();
        var redis = await StartRedisAsync();

        foreach (
            var backplanes in new[]
            {
                Backplanes.Redis,
                Backplanes.Both,
                Backplanes.Swim,
                Backplanes.Both,
                Backplanes.Redis,
            }
        )
        {
            await ReplaceOneAsync(backplanes, redis);
            await ReplaceOneAsync(backplanes, redis);
        }
    }

    [Fact]
    public void The_bridge_needs_both_backplanes()
    {
        Action<ISignalRServerBuilder>[] halves = [one => one.AddSwim(), one => one.AddStackExchangeRedis()];

        foreach (var half in halves)
        {
            var signalR = new ServiceCollection().AddSignalR();
            half(signalR);

            Assert.Contains(
                "needs two backplanes",
                Assert.Throws<InvalidOperationException>(signalR.KeepBackplaneBesideSwim).Message
            );
        }
    }

    [Fact]
    public void Swim_replaces_the_registration_of_the_lifetime_manager()
    {
        var signalR = new ServiceCollection().AddSignalR().AddSwim().AddSwim();

        Assert.Single(signalR.Services, service => service.ServiceType == typeof(HubLifetimeManager<>));
    }

    [Fact]
    public void The_bridge_finds_a_backplane_whose_registration_Swim_has_replaced()
    {
        var signalR = new ServiceCollection().AddSignalR();
        signalR.Services.RemoveAll(typeof(HubLifetimeManager<>));

        signalR.AddStackExchangeRedis().AddSwim().KeepBackplaneBesideSwim();

        var former = Assert.Single(signalR.Services, one => HubBridge.FormerKey.Equals(one.ServiceKey));
        Assert.StartsWith("RedisHubLifetimeManager", former.KeyedImplementationType!.Name);
    }

    /// <summary>The clients of the running instances get messages all the while, and a repeated one would break their order.</summary>
    private async Task ReplaceOneAsync(Backplanes backplanes, RedisServer redis)
    {
        var seed = _running.Select(one => one.Server).LastOrDefault(MixedServers.HasSwim);
        var starting = Own(MixedServers.Create(backplanes, redis, seed)).StartAsync();
        await ChatUntilAsync(starting);
        var client = await ConnectAsync(await starting, user: "ann");
        await client.JoinAsync("room");
        _running.Add((await starting, new Reader(client, firstNumber: _sent)));
        await ChatUntilAsync(Task.CompletedTask);

        if (_running.Count > 2)
        {
            var oldest = _running[0];
            _running.RemoveAt(0);
            await ChatUntilAsync(oldest.Server.DisposeAsync().AsTask());
        }
    }

    private async Task ChatUntilAsync(Task step)
    {
        do
        {
            foreach (var clients in _running.Select(one => one.Server.Clients))
            {
                foreach (var audience in new[] { clients.All, clients.Group("room"), clients.User("ann") })
                {
                    var number = _sent++;
                    await audience.SendAsync("Text", $"{number}", Deadline.Token);
                    await Task.WhenAll(_running.Select(one => one.Reader.ExpectAsync(number)));
                }
            }
        } while (!step.IsCompleted && _running.Count > 0);

        await step;
    }

    /// <summary>A client must get all messages from its first number on. An earlier one may still be under way to its instance, and may arrive once.</summary>
    private sealed class Reader(HubClient client, int firstNumber)
    {
        private readonly HashSet<int> _earlier = [];

        public async Task ExpectAsync(int number)
        {
            int next;

            do
            {
                next = int.Parse(await client.NextAsync(), CultureInfo.InvariantCulture);
            } while (next < firstNumber && _earlier.Add(next));

            Assert.Equal(number, next);
        }
    }
}

// Most tests of the contract send from the first instance to a client of the second.

[Trait("Tier", "Long")]
public sealed class RedisToBridgeTests : BackplaneContract, IClassFixture<RedisToBridgeTests.Three>
{
    public RedisToBridgeTests(Three servers)
        : base(servers) => Needs.Redis();

    public sealed class Three() : MixedServers(Backplanes.Redis, Backplanes.Both);
}

[Trait("Tier", "Long")]
public sealed class BridgeToRedisTests : BackplaneContract, IClassFixture<BridgeToRedisTests.Three>
{
    public BridgeToRedisTests(Three servers)
        : base(servers) => Needs.Redis();

    public sealed class Three() : MixedServers(Backplanes.Both, Backplanes.Redis);
}

[Trait("Tier", "Long")]
public sealed class SwimToBridgeTests : BackplaneContract, IClassFixture<SwimToBridgeTests.Three>
{
    public SwimToBridgeTests(Three servers)
        : base(servers) => Needs.Redis();

    public sealed class Three() : MixedServers(Backplanes.Swim, Backplanes.Both);
}

[Trait("Tier", "Long")]
public sealed class BridgeToSwimTests : BackplaneContract, IClassFixture<BridgeToSwimTests.Three>
{
    public BridgeToSwimTests(Three servers)
        : base(servers) => Needs.Redis();

    public sealed class Three() : MixedServers(Backplanes.Both, Backplanes.Swim);
}
