using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Swim.Partitioning;

namespace Swim.Web.Tests.Forwarding.Support;

/// <summary>
/// The instances <c>a</c>, <c>b</c> and so on of one application, which has the endpoint <c>/echo/{id}</c>. Each reads weights from a tag of
/// its own, so a test decides whom each takes for the owner, and can make them disagree.
/// </summary>
internal sealed class Shards : IAsyncDisposable
{
    private readonly List<Shard> _all = [];
    private readonly string _key = SwimKey.Create().Reveal();

    public Action<WebApplicationBuilder, ISwimBuilder>? Configure { get; init; }

    public Action<WebApplication, Shard>? Map { get; init; }

    public HttpClient Client { get; } = new(new SocketsHttpHandler { UseProxy = false });

    /// <summary>Starts two instances, of which both take the second for the owner of all keys.</summary>
    public async Task<(Shard Entry, Shard Owner)> StartPairAsync()
    {
        var entry = await StartAsync();
        var owner = await StartAsync();
        await AssignAsync(owner, entry, owner);
        await Acquaintance.WaitAsync([entry.Cluster, owner.Cluster]);
        return (entry, owner);
    }

    public async Task<Shard> StartAsync(bool forwards = true, Action<ISwimBuilder>? add = null)
    {
        var shard = new Shard($"{(char)('a' + _all.Count)}", shard => AddServices(shard, forwards, add));
        _all.Add(shard);
        Map?.Invoke(shard.App, shard);

        if (forwards)
        {
            shard
                .App.Map("/echo/{id}", (HttpRequest request) => shard.EchoAsync(request))
                .ForwardToOwner("id");
        }

        return await shard.StartedAsync();
    }

    /// <summary>Makes the viewers take one instance for the owner of all keys, or none if it is null.</summary>
    public async Task AssignAsync(Shard? owner, params Shard[] viewers)
    {
        foreach (var shard in _all.OrderBy(shard => shard == owner))
        {
            var tags = shard.Cluster.GetMetadata(shard.Cluster.Identity).Tags.ToDictionary();
            Array.ForEach(viewers, viewer => tags[viewer.Name] = shard == owner ? "1" : "0");
            await shard.Cluster.UpdateTagsAsync(tags, Deadline.Token);
        }

        NodeIdentity[] owners = owner is null ? [] : [owner.Cluster.Identity];
        await Deadline.UntilAsync(
            () =>
                viewers.All(viewer =>
                    _all.All(shard =>
                        viewer.Cluster.GetMetadata(shard.Cluster.Identity).Tags.ContainsKey(viewer.Name)
                    ) && viewer.Ownership.Current.Members.SequenceEqual(owners)
                ),
            () => $"the owner is {owner?.Name}"
        );
    }

    /// <summary>Makes all instances divide the keys evenly among all.</summary>
    public async Task ShareAsync()
    {
        foreach (var shard in _all)
        {
            await shard.Cluster.UpdateTagsAsync(
                _all.ToDictionary(viewer => viewer.Name, _ => "1"),
                Deadline.Token
            );
        }

        await Deadline.UntilAsync(
            () => _all.All(viewer => viewer.Ownership.Current.Members.Count == _all.Count),
            () => "all own keys"
        );
        await Acquaintance.WaitAsync(_all.Select(shard => shard.Cluster));
    }

    public Task<string> GetAsync(Shard entry, string path) =>
        Client.GetStringAsync(entry.Url + path, Deadline.Token);

    public Task<HttpResponseMessage> PostAsync(Shard entry, string path, HttpContent? content = null) =>
        Client.PostAsync(entry.Url + path, content, Deadline.Token);

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Task.WhenAll(_all.Select(shard => shard.DisposeAsync().AsTask()));
    }

    private void AddServices(Shard shard, bool forwards, Action<ISwimBuilder>? add)
    {
        shard.Builder.Configuration["Swim:Name"] = shard.Name;
        shard.Builder.Configuration["Swim:Keys"] = _key;
        var swim = shard
            .AddMember(_all.FirstOrDefault()?.Cluster)
            .AddOwnership(options => options.WeightTag = shard.Name);

        if (forwards)
        {
            swim.AddOwnerForwarding(options => options.RetryTimeout = Deadline.Generous);
        }

        Configure?.Invoke(shard.Builder, swim);
        add?.Invoke(swim);
    }
}

internal static class Responses
{
    /// <summary>The status and the body, as in <c>200 text</c>.</summary>
    public static async Task<string> TextAsync(this Task<HttpResponseMessage> sending)
    {
        using var response = await sending;
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync(Deadline.Token)}";
    }
}
