using Swim.AspNetCore;
using Swim.Host;

var builder = WebApplication.CreateBuilder(args);
builder.AddSwim();

var app = builder.Build();
app.MapGet("/peers", (ISwimCluster cluster) =>
    cluster.Members.Select(peer => peer.Identity.EndPoint.ToString())
);
app.MapHealthChecks("/health");
app.MapSwim("/swim");
app.Run();
