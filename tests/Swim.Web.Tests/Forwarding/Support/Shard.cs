using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Swim.Partitioning;

namespace Swim.Web.Tests.Forwarding.Support;

/// <summary>One instance of an application that forwards requests, with a real server.</summary>
internal sealed class Shard : TestWebHost
{
    private readonly Meters _meters;

    public Shard(string name, Action<Shard> configure)
        : base(WebApplication.CreateSlimBuilder())
    {
        Name = name;
        configure(this);
        _meters = Measure("swim.forwarding.");
    }

    public string Name { get; }

    public IOwnership Ownership => Services.GetRequiredService<IOwnership>();

    /// <summary>The bodies of the requests that <see cref="EchoAsync"/> has run here.</summary>
    public ConcurrentQueue<string> Handled { get; } = [];

    /// <summary>Answers with the name of this instance and the body of the request.</summary>
    public async Task<string> EchoAsync(HttpRequest request)
    {
        var body = await new StreamReader(request.Body).ReadToEndAsync(request.HttpContext.RequestAborted);
        Handled.Enqueue(body);
        return $"{Name}:{body}";
    }

    public int Requests(string outcome) => (int)_meters.Sum("swim.forwarding.requests", outcome);

    public int Retries(string reason) => (int)_meters.Sum("swim.forwarding.retries", reason);

    public Task RetriesAsync(string reason) =>
        Deadline.UntilAsync(() => Retries(reason) > 0, () => $"{Name} retries because of {reason}");

    /// <summary>Waits for log entries with this id and returns them, because a request does not wait for its log entries.</summary>
    public async Task<IEnumerable<string>> LoggedAsync(int id)
    {
        await Services.GetMemberContext("").FlushLogAsync().Within("the log is written");
        return Log.Of("Swim.Yarp", id).Select(entry => entry.Message);
    }
}
