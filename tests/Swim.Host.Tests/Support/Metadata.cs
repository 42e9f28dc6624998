namespace Swim.Host.Tests.Support;

/// <summary>Options and waits for what members say of themselves.</summary>
internal static class Metadata
{
    public static SwimNodeOptions Named(string name, params (string Key, string Value)[] tags) =>
        TestCluster.Options with
        {
            Name = name,
            Tags = Tags(tags),
        };

    public static Dictionary<string, string> Tags(params (string Key, string Value)[] tags) =>
        tags.ToDictionary(tag => tag.Key, tag => tag.Value);

    /// <summary>
    /// A cluster where each knows what all others say of themselves. Before that a member may still be in its first sync,
    /// and take an event for one from before its time (R17.2).
    /// </summary>
    public static Task<SwimNode[]> AcquaintAsync(this TestCluster cluster, int size) =>
        cluster.FormAsync(size, TestCluster.Options with { Name = "any" });

    /// <summary>Waits until the node knows metadata of the other that satisfies a condition.</summary>
    public static async Task<MemberMetadata> HearsOfAsync(
        this SwimNode node,
        SwimNode other,
        string what,
        Func<MemberMetadata, bool> holds
    )
    {
        var snapshot = await node.UntilAsync(what, known => holds(known.GetMetadata(other.Identity)));
        return snapshot.GetMetadata(other.Identity);
    }
}
