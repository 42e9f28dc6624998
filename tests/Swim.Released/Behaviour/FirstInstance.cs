using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.Behaviour;

/// <summary>All instances share one list of seeds, and only the first of them runs.</summary>
internal static class FirstInstance
{
    public const string Works = "it owns keys and runs the job";
    public const string Waits = "it has no owner and runs no job";
    public const string Rotated = "the new key is the only one";

    // This is long enough for a busy machine, and well below the 30 seconds for which a member waits for silent seeds.
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(15);

    public static async Task<string> StartAsync(bool hasSilentSeed, CancellationToken stop)
    {
        using var second = AbsentSeed.Closed();
        using var third = hasSilentSeed ? AbsentSeed.Silent() : AbsentSeed.Closed();
        await using var nodes = new LocalNodes();
        return await WorkAsync(nodes.Start(LocalNodes.Options, second.EndPoint, third.EndPoint), stop);
    }

    public static async Task<string> StartWithFailingProviderAsync(CancellationToken stop)
    {
        await using var nodes = new LocalNodes();
        var options = LocalNodes.Options with { SeedProviders = [new FailingProvider()] };
        return await WorkAsync(nodes.Start(options), stop);
    }

    public static async Task<string> RotateAsync(CancellationToken stop)
    {
        using var other = AbsentSeed.Closed();
        using var folder = new KeysFolder(SettingCase.Key);
        using var keys = new FileKeyProvider(folder.KeysPath);
        await using var nodes = new LocalNodes();
        var node = nodes.Start(LocalNodes.Options with { KeyProvider = keys }, other.EndPoint);

        var id = await node.Keys.RotateAsync(cancellationToken: stop);
        await Waiting.UntilAsync(() => node.Keys.Uses is [var only] && only.Id == id, stop);
        return Rotated;
    }

    private static async Task<string> WorkAsync(SwimNode node, CancellationToken stop)
    {
        await using var ownership = ClusterOwnership.Start(node);
        var ran = new TaskCompletionSource();
        _ = ClusterJob.RunAsync(
            node,
            _ => Task.FromResult(ran.TrySetResult()),
            new ClusterJobOptions { SettleTime = TimeSpan.FromMilliseconds(500) },
            cancellationToken: stop
        );

        await Waiting.HappensAsync(() => ownership.IsMine("user:42") && ran.Task.IsCompleted, Soon, stop);
        return (ownership.OwnerOf("user:42") is not null, ran.Task.IsCompleted) switch
        {
            (true, true) => Works,
            (false, false) => Waits,
            (true, false) => "it owns keys but runs no job",
            (false, true) => "it runs the job but has no owner",
        };
    }

    private sealed class FailingProvider : ISeedProvider
    {
        public event EventHandler? SeedsChanged
        {
            add { }
            remove { }
        }

        public ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
            throw new IOException("The list of seeds cannot be read.");
    }
}
