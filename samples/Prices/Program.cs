using System.Text.Json;
using Microsoft.Extensions.Caching.Hybrid;
using Swim.Caching;
using Swim.Host;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddSwim().AddClusterCache();
var app = builder.Build();

// A folder stands in for your database.
var store = Directory.CreateDirectory(builder.Configuration["Store"] ?? "store").FullName;

app.MapGet("/prices/{id}", (int id, HybridCache cache) =>
    cache.GetOrCreateAsync($"price:{id}", id, LoadAsync)
);
app.MapPut("/prices/{id}/{price}", async (int id, decimal price, HybridCache cache) =>
{
    var written = $"{store}/{Guid.NewGuid()}";
    await File.WriteAllTextAsync(written, JsonSerializer.Serialize(price));
    File.Move(written, $"{store}/{id}", overwrite: true);
    await cache.RemoveAsync($"price:{id}"); // on all instances
});
app.Run();

async ValueTask<decimal> LoadAsync(int id, CancellationToken stop) =>
    File.Exists($"{store}/{id}")
        ? JsonSerializer.Deserialize<decimal>(await File.ReadAllTextAsync($"{store}/{id}", stop))
        : 0;
