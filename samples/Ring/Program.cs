using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Ring;

var builder = Host.CreateApplicationBuilder(args);
builder.Services.AddRing();
using var host = builder.Build();
var store = host.Services.GetRequiredService<Store>();
var copies = host.Services.GetRequiredService<LocalCopies>();
await host.StartAsync();

// Reading the console blocks a thread, and must not delay the shutdown.
_ = Task.Run(async () =>
{
    while (Console.ReadLine() is { } line)
    {
        try
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
            Console.WriteLine(await RunAsync(line.Split(' ', 3), timeout.Token));
        }
        catch (Exception error)
        {
            Console.WriteLine($"Failed: {error.Message}");
        }
    }
});

await host.WaitForShutdownAsync();

async Task<string> RunAsync(string[] command, CancellationToken token)
{
    switch (command)
    {
        case ["put", var key, var value]:
            await store.PutAsync(key, value, token);
            return $"Stored {key}";
        case ["get", var key]:
            return await store.GetAsync(key, token) is { } found ? $"{key} = {found}" : $"{key} has no value";
        case ["keys"]:
            return $"Copies on this member: {string.Join(' ', copies.Keys)}";
        default:
            return "Type 'put KEY VALUE', 'get KEY' or 'keys'.";
    }
}
