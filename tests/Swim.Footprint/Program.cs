using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Footprint;

var builder = WebApplication.CreateBuilder(args);
var warnings = new WarningCounter();
builder.Logging.ClearProviders().AddProvider(warnings);
builder.Services.AddHybridCache();
builder.Services.AddDataProtection();
builder.Services.AddSignalR();
builder.Services.AddHealthChecks();

// Each variant has a method of its own, so that a process loads no library that its variant does not use.
Action<IServiceCollection> addVariant = builder.Configuration["Variant"] switch
{
    "none" => Variants.AddNone,
    "redis" => services => RedisVariant.Add(services, builder.Configuration["Redis"]!),
    "hangfire" => services => HangfireVariant.Add(services, builder.Configuration["Redis"]!),
    "membership" => Variants.AddMembership,
    "all" => Variants.AddAll,
    _ => throw new ArgumentException(
        "Start this program with --Variant=none, redis, hangfire, membership or all."
    ),
};
addVariant(builder.Services);

var app = builder.Build();
app.UseRateLimiter();
app.MapHub<QuietHub>("/hub");
app.MapGet("/", AnswerAsync).RequireRateLimiting(Variants.Policy);
app.MapGet("/others", Variants.CountOthers);
await app.StartAsync();
Console.WriteLine(app.Urls.First());

// Each line is a question of the benchmark. The process ends with its input, so that it does not outlive a benchmark that is killed.
while (Console.ReadLine() is { } question)
{
    if (question == "health")
    {
        var health = app.Services.GetRequiredService<HealthCheckService>();

        while ((await health.CheckHealthAsync()).Status != HealthStatus.Healthy)
        {
            await Task.Delay(50);
        }
    }

    Console.WriteLine(
        question == "troubles"
            ? $"{warnings.Count} {Variants.CountRefutations(app.Services)}"
            : OwnUsage.Describe()
    );
}

await app.StopAsync();

static async Task<string> AnswerAsync(HybridCache cache, IDataProtectionProvider protection)
{
    var price = await cache.GetOrCreateAsync("price", _ => ValueTask.FromResult("42"));
    return protection.CreateProtector("cookie").Protect(price);
}
