using Swim.Web.DataProtection;

namespace Swim.Web.Tests.DataProtection;

/// <summary>The default folder of a machine that encrypts its copy of the keys, as Windows does.</summary>
public sealed class DiskProtectionTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_keys_are_encrypted_on_disk_and_valid_on_another_machine_and_after_a_restart()
    {
        var machine = new Machine();
        await using var one = await LoginSite.StartAsync(On(machine, "one"));
        var login = await one.LogInAsync("ann");
        await using var two = await LoginSite.StartAsync(On(new Machine(), "two") with { Seed = one });

        Assert.Equal("ann", await two.UserOfAsync(login));
        await two.DisposeAsync();
        await one.DisposeAsync();
        Assert.Equal(2, KeyFiles().Count());
        Assert.DoesNotContain(KeyFiles(), IsPlain);
        await using var restarted = await LoginSite.StartAsync(On(machine, "one"));
        Assert.Equal("ann", await restarted.UserOfAsync(login));
    }

    [Fact]
    public async Task A_plain_key_stays_valid_and_is_encrypted_too()
    {
        await using var plain = await LoginSite.StartAsync(new() { Profile = _folder["one"] });
        var login = await plain.LogInAsync("ann");
        await plain.DisposeAsync();
        Assert.Contains(KeyFiles(), IsPlain);

        await using var site = await LoginSite.StartAsync(On(new Machine(), "one"));
        Assert.Equal("ann", await site.UserOfAsync(login));
        await site.DisposeAsync();

        Assert.False(IsPlain(Assert.Single(KeyFiles())));
    }

    [Fact]
    public async Task A_key_that_another_machine_has_encrypted_is_skipped_and_kept()
    {
        await using var one = await LoginSite.StartAsync(On(new Machine(), "one"));
        var login = await one.LogInAsync("ann");
        await one.DisposeAsync();

        await using var moved = await LoginSite.StartAsync(On(new Machine(), "one"));

        await moved.Log.SaysAsync("encrypted for another user or machine");
        Assert.Equal("anonymous", await moved.UserOfAsync(login));
        Assert.Equal(2, KeyFiles().Count());
    }

    private static bool IsPlain(string file) => File.ReadAllText(file).Contains("<masterKey");

    private IEnumerable<string> KeyFiles() =>
        Directory.EnumerateFiles(_folder[""], "key-*.xml", SearchOption.AllDirectories);

    private SiteSetup On(Machine machine, string profile) =>
        new()
        {
            Protection = keys =>
                keys.Services.AddSingleton(
                    new DefaultFolder(_folder[profile]) { Protection = new(machine, machine) }
                ),
        };
}
