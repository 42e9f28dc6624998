using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Hybrid;
using Swim.Footprint;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.ClearProviders();
builder.Services.AddHybridCache();
builder.Services.AddDataProtection();
builder.Services.AddSignalR();

// Each variant has a method of its own, so that a process loads no library that its variant does not use.
Action<IServiceCollection> addVariant = builder.Configuration["Variant"] switch
{
    "none" => Variants.AddNone,
    "membership" => Variants.AddMembership,
    "all" => Variants.AddAll,
    _ => throw new ArgumentException("Start this program with --Variant=none, membership or all."),
};
addVariant(builder.Services);

var app = builder.Build();
app.UseRateLimiter();
app.MapHub<QuietHub>("/hub");
app.MapGet("/", AnswerAsync).RequireRateLimiting(Variants.Policy);
app.MapGet("/others", Variants.CountOthers);
await app.StartAsync();
Console.WriteLine(app.Urls.First());

// The process must not outlive a benchmark that is killed.
Console.In.ReadToEnd();
await app.StopAsync();

static async Task<string> AnswerAsync(HybridCache cache, IDataProtectionProvider protection)
{
    var price = await cache.GetOrCreateAsync("price", _ => ValueTask.FromResult("42"));
    return protection.CreateProtector("cookie").Protect(price);
}
