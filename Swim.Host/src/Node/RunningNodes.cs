using System.Collections.Concurrent;
using System.Net;

namespace Swim.Host;

/// <summary>
/// The nodes that run in this process. A program may give a feature its own <see cref="ISwimCluster"/> that wraps a member. The feature still needs that
/// member's channels for its guarantee, and finds the member here by its identity.
/// </summary>
internal static class RunningNodes
{
    private static readonly ConcurrentDictionary<SwimNode, bool> Nodes = [];

    /// <summary>Lists a node until it has stopped.</summary>
    public static void Add(SwimNode node)
    {
        Nodes[node] = true;
        _ = node.Completion.ContinueWith(_ => Nodes.TryRemove(node, out var _), TaskScheduler.Default);
    }

    public static bool ListenAt(IPEndPoint endPoint) =>
        Nodes.Any(entry => entry.Key.LocalEndPoint.Equals(endPoint));

    public static SwimNode? Find(NodeIdentity identity) =>
        Nodes.Select(entry => entry.Key).FirstOrDefault(node => node.Identity == identity);
}
