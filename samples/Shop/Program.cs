using Microsoft.AspNetCore.DataProtection;
using Shop;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRazorPages();
builder.Services.AddAuthentication().AddCookie();
builder.Services.AddSingleton<Catalog>();
builder.Services.AddSingleton(new Instance(builder.Configuration["Swim:Name"] ?? Environment.MachineName));

// A login or a form from one instance is valid at all of them. The name keeps the logins of staging out of production.
var logins = builder
    .Services.AddDataProtection()
    .SetApplicationName($"shop-{builder.Environment.EnvironmentName}");

// In a container, logins survive the stop of all instances only with a directory on a volume.
if (builder.Configuration["LoginKeys"] is { } directory)
{
    logins.PersistKeysToSwim(new DirectoryInfo(directory));
}
else
{
    logins.PersistKeysToSwim();
}

// A chat message reaches the clients of all instances.
builder.Services.AddSignalR().AddSwim();

var swim = builder.Services.AddSwim();

// The chat connects to the instance at which it has negotiated, so the proxy needs no sticky sessions.
swim.AddInstanceAffinity();

// The chat shows who is connected to any instance.
swim.AddClusterPresence();

// Saving a price waits for all caches, because the redirect that follows goes to another instance.
swim.AddClusterCache(cache => cache.WaitForAllInstances = true);

// One instance at a time runs the job.
swim.AddClusterJob<DealJob>(job => job.Schedule = "5s");

// The proxy finds the instances by this name.
swim.AnnounceService("shop");

builder.Services.AddHealthChecks().AddSwim();

// All instances together allow five logins a minute from one address.
swim.AddClusterRateLimits();
builder.Services.AddRateLimiter(limits => limits.AddPolicy<string, LoginLimit>(nameof(LoginLimit)));

var app = builder.Build();

// nginx asks no health check, so an instance that has not joined must refuse requests itself.
app.UseSwimReadiness();
app.UseStaticFiles();
app.UseRateLimiter();
app.MapRazorPages().RequireRateLimiting(nameof(LoginLimit));
app.MapHub<ChatHub>("/chat").RequireAuthorization();

// Anyone can log in here, so the dashboard cannot use a policy. Outside Development, it is closed to requests without this token.
app.MapSwim("/swim", new() { ControlToken = app.Configuration["SWIM_CONTROL_TOKEN"] });

// Kubernetes sends requests to an instance that has joined, and restarts one that does not answer at all.
// The first probe asks only Swim's check, because a check of the database would fail on all instances at once.
app.MapHealthChecks("/ready", new() { Predicate = check => check.Name == "swim" });
app.MapHealthChecks("/alive", new() { Predicate = _ => false });

// Windows has no SIGTERM, so ShopCluster stops an instance by closing its standard input.
if (app.Configuration.GetValue<bool>("StopAtEndOfInput"))
{
    new Thread(StopAtEndOfInput) { IsBackground = true }.Start();
}

app.Run();

void StopAtEndOfInput()
{
    var lifetime = app.Lifetime;
    Console.In.ReadToEnd();
    lifetime.StopApplication();
}
