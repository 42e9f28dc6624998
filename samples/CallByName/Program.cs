using Swim.Host;
using Swim.ServiceDiscovery;

var builder = WebApplication.CreateSlimBuilder(args);

// This service is a member of the cluster, and has the name "catalog" there.
builder.Services.AddSwim().AnnounceService("catalog");

// Every HttpClient finds the members that have a name.
builder.Services.AddServiceDiscovery().AddSwimServiceEndpointProvider();
builder.Services.ConfigureHttpClientDefaults(http => http.AddServiceDiscovery());

var app = builder.Build();
app.MapGet("/", () => $"process {Environment.ProcessId}\n");
app.MapGet("/ask", (HttpClient http) => http.GetStringAsync("http://catalog/"));
app.Run();
