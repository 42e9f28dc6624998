namespace Swim.Host.Tests;

/// <summary>R18.3: a running cluster changes its keys.</summary>
[Trait("Tier", "Long")]
public sealed class RotationTests : NodeTests
{
    private static readonly SwimKey Old = SwimKey.Create();

    /// <summary>Each reads there what the others write during the rotation.</summary>
    [Fact]
    public async Task Members_on_one_machine_can_share_the_file_of_the_keys()
    {
        await File.WriteAllTextAsync(Folder["keys"], Old.Reveal(), Deadline.Token);
        var providers = Enumerable.Range(0, 3).Select(_ => new FileKeyProvider(Folder["keys"])).ToArray();
        var nodes = new List<SwimNode>();

        foreach (var provider in providers)
        {
            nodes.Add(Cluster.Start(TestCluster.Options with { KeyProvider = provider }, [.. nodes.Take(1)]));
        }

        await nodes[0].SeesAsync(nodes[1], nodes[2]);
        var next = await nodes[0].Keys.RotateAsync(cancellationToken: Deadline.Token);

        await Deadline.UntilAsync(
            () => nodes.All(node => node.Keys.Uses.Select(use => use.Id).SequenceEqual([next])),
            () => $"all have the new key alone: {string.Join("; ", nodes[1].Keys.Uses)}"
        );
        Assert.Equal(next, Assert.Single(providers[0].GetKeys()).Id);
        Array.ForEach(providers, provider => provider.Dispose());
    }

    [Fact]
    public async Task The_file_of_one_member_changes_the_keys_of_all_and_is_kept_up_to_date()
    {
        var paths = new[] { Folder["first.keys"], Folder["second.keys"] };
        var providers = new List<FileKeyProvider>();

        foreach (var path in paths)
        {
            await File.WriteAllTextAsync(path, $"# ours\n{Old.Reveal()}\n", Deadline.Token);
            providers.Add(new FileKeyProvider(path));
        }

        var first = Cluster.Start(TestCluster.Options with { KeyProvider = providers[0] });
        var second = Cluster.Start(TestCluster.Options with { KeyProvider = providers[1] }, first);
        await first.SeesAsync(second);
        var next = SwimKey.Create();
        await File.WriteAllTextAsync(paths[0], next.Reveal(), Deadline.Token);

        await Deadline.UntilAsync(
            () => File.Exists(paths[1]) && providers[1].GetKeys() is [{ } only] && only.Equals(next),
            () => "the other file has the new key alone"
        );
        await second.SeesAsync(first);
        Assert.Empty(Cluster.Log.Entries(TestLog.MemberDown));
        providers.ForEach(provider => provider.Dispose());
    }

    /// <summary>An agent may log into the folder of its keys.</summary>
    [Fact]
    public async Task Other_files_in_the_folder_of_the_keys_are_no_news()
    {
        await File.WriteAllTextAsync(Folder["keys"], Old.Reveal(), Deadline.Token);
        using var provider = new FileKeyProvider(Folder["keys"]);
        var changes = 0;
        provider.KeysChanged += (_, _) => Interlocked.Increment(ref changes);

        for (var line = 0; line < 100; line++)
        {
            await File.AppendAllTextAsync(Folder["log"], "a line\n", Deadline.Token);
        }

        // Changes arrive in their order.
        provider.SaveKeys([SwimKey.Create()]);
        await Deadline.UntilAsync(() => changes > 0, () => "the change of the keys arrives");
        Assert.Equal(1, Volatile.Read(ref changes));
    }

    [Fact]
    public async Task Each_step_of_an_operator_is_in_the_file_when_it_ends()
    {
        File.WriteAllText(Folder["keys"], Old.Reveal());
        using var provider = new FileKeyProvider(Folder["keys"]);
        var keys = Cluster
            .Start(TestCluster.Options with { KeyProvider = provider, TimeProvider = new SteppedClock() })
            .Keys;
        var next = await keys.InstallAsync(cancellationToken: Deadline.Token);
        Assert.Equal([Old.Id, next], provider.GetKeys().Select(key => key.Id));
        await keys.UseAsync(next, Deadline.Token);
        await keys.RemoveAsync(Old.Id, Deadline.Token);
        Assert.Equal([(next, true), (Old.Id, false)], keys.Uses.Select(use => (use.Id, use.IsInstalled)));
        Assert.Equal(["keys"], Folder.Files);
    }
}
