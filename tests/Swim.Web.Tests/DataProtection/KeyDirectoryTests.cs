using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Logging.Testing;
using Swim.Web.DataProtection;
using Swim.Web.Tests.Simulated;

namespace Swim.Web.Tests.DataProtection;

public sealed class KeyDirectoryTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_application_that_comes_from_the_file_system_keeps_its_logins_and_data()
    {
        await using var before = await LoginSite.StartAsync(OnFileSystem("one"));
        var login = await before.LogInAsync("ann");
        var stored = before.Protector.Protect([1, 2, 3]);
        await before.DisposeAsync();

        await using var one = await LoginSite.StartAsync(In("one"));
        await using var two = await LoginSite.StartAsync(In("two") with { Seed = one });

        Assert.Equal("ann", await one.UserOfAsync(login));
        Assert.Equal("ann", await two.UserOfAsync(login));
        var data = ((IPersistedDataProtector)two.Protector).DangerousUnprotect(
            stored,
            false,
            out var isOld,
            out _
        );
        Assert.Equal([1, 2, 3], data);
        Assert.True(isOld);
        Assert.Equal(FilesIn("one"), FilesIn("two"));
    }

    [Fact]
    public async Task The_file_system_repository_reads_the_copy_also_after_a_deletion()
    {
        await using var one = await LoginSite.StartAsync();
        await using var two = await LoginSite.StartAsync(In("two") with { Seed = one });
        var login = await one.LogInAsync("ann");
        var doomed = one.CreateKey();
        one.Keys.RevokeKey(doomed);
        one.Keys.DeleteKeys(key => key.KeyId == doomed);

        await using var after = await LoginSite.StartAsync(OnFileSystem("two", name: "Shop"));

        Assert.Equal("ann", await after.UserOfAsync(login));
        Assert.Equal([$"{doomed}.deleted", $"key-{one.KeyIds.Single()}.xml"], FilesIn("two"));

        if (!OperatingSystem.IsWindows())
        {
            var mode = File.GetUnixFileMode(Directory.GetFiles(_folder["two"], "*.xml").Single());
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, mode);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_instance_that_was_away_does_not_bring_a_revoked_or_deleted_key_back(bool isDeleted)
    {
        await using var one = await LoginSite.StartAsync(In("one"));
        await using var away = await LoginSite.StartAsync(In("two") with { Seed = one });
        var login = await one.LogInAsync("ann");
        await away.DisposeAsync();
        one.Keys.RevokeKey(one.KeyIds.Single());
        one.Keys.DeleteKeys(_ => isDeleted);
        await one.DisposeAsync();

        await using var restarted = await LoginSite.StartAsync(In("one"));
        await using var back = await LoginSite.StartAsync(In("two") with { Seed = restarted });

        Assert.Equal("anonymous", await back.UserOfAsync(login));
        Assert.Equal("anonymous", await restarted.UserOfAsync(login));
        Assert.Equal(FilesIn("one"), FilesIn("two"));
    }

    [Fact]
    public async Task Instances_can_share_one_directory_and_keep_their_logins_through_a_full_stop()
    {
        await using var one = await LoginSite.StartAsync(In("all"));
        await using var two = await LoginSite.StartAsync(In("all") with { Seed = one });
        var login = await two.LogInAsync("ann");
        await Task.WhenAll(Task.Run(one.CreateKey), Task.Run(two.CreateKey)).Within("both make a key");
        Assert.Empty(one.Problems.Concat(two.Problems));
        await one.DisposeAsync();
        await two.DisposeAsync();

        await using var three = await LoginSite.StartAsync(In("all"));

        Assert.Equal("ann", await three.UserOfAsync(login));
        Assert.Equal(3, FilesIn("all").Length);
    }

    [Fact]
    public void A_key_that_another_instance_deletes_while_the_directory_is_read_is_no_failure()
    {
        var keys = VirtualKeyRing.Keys(40);
        KeyRingEntry[] deletions = [.. keys.Select(key => KeyRingEntry.DeletionOf(key.KeyId!.Value))];
        var other = new KeyDirectory(new(_folder[""]), new FakeLogger());
        other.Write(keys, []);
        var stored = other.Read();

        // The warning about a skipped file comes during the reading. There are many, so that some key is listed after the first.
        foreach (var key in keys)
        {
            File.WriteAllText(_folder[$"{key.Name}-skipped.xml"], "<key />");
        }

        var reader = new KeyDirectory(new(_folder[""]), new FakeLogger(_ => other.Write(deletions, stored)));

        Assert.Equal(keys.Length, reader.Read().Count(one => one.Entry.Kind == EntryKind.Deletion));
    }

    [Fact]
    public async Task An_unknown_key_is_looked_up_in_the_directory()
    {
        await using var one = await LoginSite.StartAsync(In("all"));
        await using var other = await LoginSite.StartAsync(OnFileSystem("other", name: "Shop"));
        var login = await other.LogInAsync("ann");
        var name = FilesIn("other").Single();
        File.Copy(_folder[$"other/{name}"], _folder[$"all/{name}"]);

        Assert.Equal("ann", await one.UserOfAsync(login));
    }

    [Theory]
    [InlineData("<key><SECRET", "bad.xml is not XML")]
    [InlineData("<revocation>SECRET</revocation>", "A revocation lacks")]
    public async Task A_damaged_file_stops_the_start_and_is_neither_quoted_nor_changed(
        string text,
        string reason
    )
    {
        await File.WriteAllTextAsync(_folder["bad.xml"], text, Deadline.Token);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => LoginSite.StartAsync(In("")));

        Assert.Contains(reason, error.Message);
        Assert.DoesNotContain("SECRET", error.ToString());
        Assert.Equal(text, await File.ReadAllTextAsync(_folder["bad.xml"], Deadline.Token));
    }

    [Fact]
    public async Task A_directory_that_cannot_be_created_prevents_startup_with_advice()
    {
        await File.WriteAllTextAsync(_folder["one"], "A file is in the way.", Deadline.Token);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            LoginSite.StartAsync(In("one"))
        );

        Assert.Contains("pass another folder to PersistKeysToSwim", error.Message);
    }

    [Fact]
    public async Task A_directory_that_fails_is_a_hint_until_the_keys_are_saved()
    {
        // With Swim's default name, the instance would keep a file open there, and Windows could not delete the directory.
        await using var one = await LoginSite.StartAsync(
            In("one") with
            {
                Protection = builder => builder.SetApplicationName("Tenant"),
            }
        );
        _folder.Delete("one");
        await File.WriteAllTextAsync(_folder["one"], "A file is in the way.", Deadline.Token);

        one.CreateKey();
        Assert.Matches("cannot be saved.*Let this process read and write", Assert.Single(one.Problems));
        await Deadline.UntilAsync(() => one.HasLogged(103), () => "the problem is logged");
        Assert.Equal("ann", await one.UserOfAsync(await one.LogInAsync("ann")));

        File.Delete(_folder["one"]);
        one.CreateKey();
        Assert.Empty(one.Problems);
        Assert.Equal(3, FilesIn("one").Length);
    }

    [Fact]
    public async Task A_name_that_the_application_sets_does_not_accept_data_of_the_content_root()
    {
        await using var before = await LoginSite.StartAsync(OnFileSystem("one"));
        var stored = before.Protector.Protect("text");

        await using var one = await LoginSite.StartAsync(
            In("one") with
            {
                Protection = builder => builder.SetApplicationName("Tenant"),
            }
        );

        Assert.Throws<CryptographicException>(() => one.Protector.Unprotect(stored));
    }

    [Theory]
    [InlineData("<note> </note>")]
    [InlineData("<note>\n  <line />\n</note>")]
    [InlineData("<note a='&#10;'>&#13;<![CDATA[ ]]> <b xml:space='preserve'> </b></note>")]
    [Trait("Tier", "Slow")]
    public async Task An_unknown_element_is_passed_on_whole_and_keys_are_still_saved(string xml)
    {
        var entry = KeyRingEntry.Parse(xml)!;
        await using var one = await LoginSite.StartAsync(In("one"));
        one.Services.GetRequiredService<KeyRingParts>().Store.Add([entry]);
        one.CreateKey();
        await one.DisposeAsync();

        await using var restarted = await LoginSite.StartAsync(In("one"));
        await using var two = await LoginSite.StartAsync(In("two") with { Seed = restarted });
        two.CreateKey();

        Assert.Empty(restarted.Problems.Concat(two.Problems));
        Assert.Equal(4, FilesIn("two").Length);
        await Deadline.UntilAsync(
            () => FilesIn("one").SequenceEqual(FilesIn("two")),
            () => "both have saved all"
        );
        Assert.Equal(
            entry.Xml,
            await File.ReadAllTextAsync(_folder[$"two/{entry.Name}.xml"], Deadline.Token)
        );
    }

    private SiteSetup In(string name) => new() { Directory = _folder[name] };

    private SiteSetup OnFileSystem(string directory, string? name = null) =>
        new()
        {
            UsesSwim = false,
            Protection = builder =>
            {
                builder.PersistKeysToFileSystem(new DirectoryInfo(_folder[directory]));
                _ = name is null ? builder : builder.SetApplicationName(name);
            },
        };

    private string[] FilesIn(string name) =>
        [
            .. new DirectoryInfo(_folder[name])
                .GetFiles()
                .Select(file => file.Name)
                .Order(StringComparer.Ordinal),
        ];
}
