using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using Microsoft.Extensions.Logging;
using Swim.Partitioning;

namespace Swim.Web.Tests.Forwarding.Support;

/// <summary>One instance of an application that forwards requests, with a real server.</summary>
internal sealed class Shard(string name, WebApplication app) : IAsyncDisposable
{
    private readonly MetricCollector<long> _requests = Collect(app, "swim.forwarding.requests");
    private readonly MetricCollector<long> _retries = Collect(app, "swim.forwarding.retries");

    public string Name => name;

    public WebApplication App => app;

    public string Url => app.Urls.First();

    public ISwimCluster Cluster => app.Services.GetRequiredService<ISwimCluster>();

    public IOwnership Ownership => app.Services.GetRequiredService<IOwnership>();

    /// <summary>The bodies of the requests that <see cref="EchoAsync"/> has run here.</summary>
    public ConcurrentQueue<string> Handled { get; } = [];

    /// <summary>Answers with the name of this instance and the body of the request.</summary>
    public async Task<string> EchoAsync(HttpRequest request)
    {
        var body = await new StreamReader(request.Body).ReadToEndAsync(request.HttpContext.RequestAborted);
        Handled.Enqueue(body);
        return $"{name}:{body}";
    }

    public int Requests(string outcome) => Count(_requests, outcome);

    public int Retries(string reason) => Count(_retries, reason);

    public Task RetriesAsync(string reason) =>
        Deadline.UntilAsync(() => Retries(reason) > 0, () => $"{name} retries because of {reason}");

    public IEnumerable<string> Logged(int id) =>
        from entry in app.Services.GetFakeLogCollector().GetSnapshot()
        where entry.Category == "Swim.Yarp" && entry.Id.Id == id
        select entry.Message;

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync(Deadline.Token).Within($"{name} stops");
        await app.DisposeAsync();
        _requests.Dispose();
        _retries.Dispose();
    }

    private static MetricCollector<long> Collect(WebApplication app, string instrument) =>
        new(app.Services.GetRequiredService<IMeterFactory>(), "Swim", instrument);

    private static int Count(MetricCollector<long> collector, string attribute) =>
        collector.GetMeasurementSnapshot().Count(measurement => measurement.Tags.Values.Contains(attribute));
}
