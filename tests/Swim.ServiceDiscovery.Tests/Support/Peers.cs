using System.Net;

namespace Swim.ServiceDiscovery.Tests.Support;

/// <summary>Members of one cluster on this machine, which say what they serve and serve nothing.</summary>
internal sealed class Peers : IAsyncDisposable
{
    private readonly List<SwimNode> _nodes = [];

    public SwimNode Start(params (string Key, string Value)[] tags)
    {
        var node = SwimNode.Start(
            new SwimNodeOptions
            {
                BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                Config = Nodes.Patient,
                JoinRetryMax = TimeSpan.FromSeconds(1),
                Seeds =
                [
                    .. _nodes.Take(1).Select(seed => SeedAddress.Parse(seed.Identity.EndPoint.ToString())),
                ],
                Tags = ToTags(tags),
                LeaveOnDispose = false,
                FastCrashDetection = false,
            }
        );
        _nodes.Add(node);
        return node;
    }

    /// <summary>Lets a service join these.</summary>
    public void Quicken(SwimOptions options)
    {
        TestHost.Quicken(options, _nodes.FirstOrDefault());
        options.DrainTime = TimeSpan.Zero;
        options.FastCrashDetection = false;
    }

    public static Dictionary<string, string> ToTags(params (string Key, string Value)[] tags) =>
        tags.ToDictionary(tag => tag.Key, tag => tag.Value);

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.DisposeAsync().Within($"{node.Identity} is disposed");
        }
    }
}
