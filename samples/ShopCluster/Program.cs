// Starts three instances of samples/Shop, and is the round-robin proxy in front of them. It stands in for your orchestrator and your
// load balancer.
using System.Security.Cryptography;
using ShopCluster;
using Swim.Host;
using Swim.ServiceDiscovery;

var builder = WebApplication.CreateSlimBuilder(args);

// All processes end with this program, so it can make a new key for the cluster and a new token for the dashboard at each start.
var key = SwimKey.Create().Reveal();
var token = RandomNumberGenerator.GetHexString(32);
builder.Configuration["Swim:Keys"] = key;

// The proxy is a member of the cluster, so it knows which instances are ready. It is also their seed.
builder.Services.AddSwim();
builder.Services.AddServiceDiscoveryCore().AddSwimServiceEndpointProvider();

// The page, the chat and the files each have their own round, so that every reload shows the next instance.
builder
    .Services.AddReverseProxy()
    .LoadFromConfig(builder.Configuration.GetSection("ReverseProxy"))
    .AddServiceDiscoveryDestinationResolver();

await using var app = builder.Build();
app.MapReverseProxy();
await app.StartAsync();

var stopping = app.Lifetime.ApplicationStopping;

try
{
    await using var deployment = new Deployment(app.Services.GetRequiredService<ISwimCluster>(), key, token);
    await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => deployment.AddAsync(stopping)));
    Console.WriteLine($"The shop is open at {app.Urls.First()}");
    Console.WriteLine($"Its dashboard is at {app.Urls.First()}/swim/#token={token}");
    Console.WriteLine(
        "Press Enter to replace the oldest instance, type 'kill' to crash it, or 'quit' to stop."
    );
    await RunCommandsAsync(deployment);
}
catch (OperationCanceledException) when (stopping.IsCancellationRequested)
{
    // Ctrl+C was pressed.
}

await app.StopAsync();

async Task RunCommandsAsync(Deployment deployment)
{
    while (true)
    {
        // Reading the console blocks and cannot be cancelled, so another thread does it.
        var command = await Task.Run(Console.ReadLine).WaitAsync(stopping);

        switch (command?.Trim())
        {
            case "":
                await deployment.AddAsync(stopping);
                await deployment.StopOldestAsync();
                break;
            case "kill":
                await deployment.KillOldestAsync();
                await deployment.AddAsync(stopping);
                break;
            case "quit":
                return;
            case null: // There is no terminal, so the shop runs until a signal stops it.
                await Task.Delay(Timeout.Infinite, stopping);
                return;
            default:
                Console.WriteLine("Press Enter, or type 'kill' or 'quit'.");
                break;
        }
    }
}
