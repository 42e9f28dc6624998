namespace Swim.Host.Tests;

/// <summary>Files of keys and seeds that are read or written more than once, or that reach a bound.</summary>
[Collection(nameof(Alone))]
public sealed class ProviderFileTests : IDisposable
{
    private readonly Folder _folder = new();
    private readonly SwimKey _key = SwimKey.Create();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_key_that_occurs_twice_in_its_file_is_one_key()
    {
        File.WriteAllLines(_folder["keys"], [_key.Reveal(), _key.Reveal()]);
        using var provider = new FileKeyProvider(_folder["keys"]);

        Assert.Equal([_key], provider.GetKeys());
    }

    /// <summary>The error must not quote the line, because the line may be a mistyped key and the message goes to the log.</summary>
    [Fact]
    public void A_line_that_is_no_key_is_named_by_its_number_and_not_by_its_text()
    {
        var damaged = _key.Reveal()[..^3];
        File.WriteAllLines(_folder["keys"], ["# the keys", _key.Reveal(), damaged]);
        using var provider = new FileKeyProvider(_folder["keys"]);

        var refusal = Assert.Throws<FormatException>(provider.GetKeys);

        Assert.StartsWith($"Line 3 of {_folder["keys"]} is no key.", refusal.Message);
        Assert.DoesNotContain(damaged, $"{refusal}");
    }

    [Fact]
    public async Task A_file_may_have_a_thousand_seeds_and_no_more()
    {
        File.WriteAllLines(_folder["seeds"], Enumerable.Range(1, 1000).Select(port => $"a:{port}"));
        using var provider = new FileSeedProvider(_folder["seeds"]);
        Assert.Equal(1000, (await provider.GetSeedsAsync(Deadline.Token)).Count);

        File.AppendAllLines(_folder["seeds"], ["b:1"]);

        var refusal = await Assert.ThrowsAsync<FormatException>(() =>
            provider.GetSeedsAsync(Deadline.Token).AsTask()
        );
        Assert.EndsWith("has 1001.", refusal.Message);
    }

    [Fact]
    public void The_oldest_retired_keys_are_forgotten_first()
    {
        var ids = Enumerable.Range(1, IKeyHistory.MaxIds).Select(id => $"# retired: {id:x8}");
        File.WriteAllLines(_folder["keys"], [_key.Reveal(), .. ids]);
        using var provider = new FileKeyProvider(_folder["keys"]);

        provider.GetKeys();

        var former = ((IKeyHistory)provider).Former;
        Assert.Contains(_key.Number, former);
        Assert.DoesNotContain(1u, former);
    }

    [Fact]
    public void The_fault_of_a_file_of_seeds_ends_when_the_file_is_repaired()
    {
        File.WriteAllLines(_folder["seeds"], ["a:1", "b:port"]);
        using var provider = new FileSeedProvider(_folder["seeds"]);
        Assert.StartsWith("Line 2", provider.Read().Fault);

        File.WriteAllLines(_folder["seeds"], ["a:1", "b:2"]);

        Assert.Null(provider.Read().Fault);
    }

    [Fact]
    public void A_file_may_have_exactly_its_longest_size()
    {
        File.WriteAllText(_folder["file"], "12345");

        Assert.Equal(["12345"], TextFile.ReadLines(_folder["file"], "digits", maxBytes: 5));
        Assert.Throws<FormatException>(() => TextFile.ReadLines(_folder["file"], "digits", maxBytes: 4));
    }

    [Fact]
    public async Task A_file_that_is_replaced_keeps_its_owner()
    {
        Assert.SkipUnless(
            OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess,
            "It needs root on Linux."
        );
        File.WriteAllText(_folder["keys"], "old");
        using var chown = Process.Start("chown", ["1234:5678", _folder["keys"]]);
        await chown.WaitForExitAsync(Deadline.Token);
        Assert.SkipUnless(chown.ExitCode == 0, "This file system has no other owners.");

        TextFile.Replace(_folder["keys"], ["new"]);

        var start = new ProcessStartInfo("stat", ["-c", "%u:%g", _folder["keys"]])
        {
            RedirectStandardOutput = true,
        };
        using var stat = Process.Start(start)!;
        Assert.Equal("1234:5678\n", Deadline.ReadOutput(stat));
    }

    [Fact]
    public void A_remembered_generation_is_superseded_although_the_clock_says_1970()
    {
        var remembered = new MembersFile(new MemberClock(Midnight).Generation, []);

        Assert.Equal(remembered.Generation + 1, remembered.Supersede(At(1, generation: 5)).Generation);
    }
}
