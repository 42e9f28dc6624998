namespace Swim.Host.Tests;

/// <summary>Files as people save them, and as they find them after the node has written there.</summary>
[Collection(nameof(Alone))]
public sealed class FileTests : IDisposable
{
    private readonly Folder _folder = new();
    private readonly SwimKey _key = SwimKey.Create();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("utf-8", "\uFEFF", "{0}\r\n")]
    [InlineData("utf-8", "\n", " {0}\t\u00A0\r\r")]
    [InlineData("utf-8", "# ours", "\n{0}")]
    [InlineData("utf-16", "\uFEFF", "{0}\r\n")]
    [InlineData("utf-16BE", "\uFEFF", "{0}\n")]
    [InlineData("latin1", "# Z\u00FCrich\n", "{0}\n")]
    public async Task Keys_seeds_and_members_are_read(string encoding, string head, string line)
    {
        using var keys = new FileKeyProvider(Save("keys", _key.Reveal()));
        using var seeds = new FileSeedProvider(Save("seeds", "a;1", "b, 2 # ours", "c", "fd00::1\t\t3"));
        var members = Save("members", "swim-members 1", "generation 7", "10.0.0.1:1", "end 1");

        Assert.Equal([_key], keys.GetKeys());
        Assert.Equal(
            "a:1 b:2 c:7946 [fd00::1]:3",
            string.Join(' ', await seeds.GetSeedsAsync(Deadline.Token))
        );
        Assert.Null(seeds.Fault);
        Assert.Single(Errands.ReadMembers(TestCluster.Options with { MembersPath = members })!.Members);

        string Save(string name, params string[] lines)
        {
            File.WriteAllBytes(
                _folder[name],
                Encoding
                    .GetEncoding(encoding)
                    .GetBytes(head + string.Concat(lines.Select(text => line.Replace("{0}", text))))
            );
            return _folder[name];
        }
    }

    [Theory]
    [InlineData("host,port")]
    [InlineData("Seeds,")]
    [InlineData("web;a;7000")]
    [InlineData("a,12,7000")]
    [InlineData("a:1,7000")]
    [InlineData("a:1,b:2")]
    [InlineData(";a:1")]
    public void A_line_that_is_not_one_seed_is_reported_with_what_to_write(string line)
    {
        File.WriteAllLines(_folder["seeds"], [line, "c:3"]);
        using var seeds = new FileSeedProvider(_folder["seeds"]);

        var (read, fault) = seeds.Read();

        Assert.Equal("c:3", string.Join(' ', read!));
        Assert.Matches("^Line 1 .* Write one seed in each line", fault);
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void UTF_16_without_a_byte_order_mark_is_refused_with_what_to_write(string encoding)
    {
        File.WriteAllBytes(_folder["file"], Encoding.GetEncoding(encoding).GetBytes("a:1\n"));
        using var seeds = new FileSeedProvider(_folder["file"]);
        using var keys = new FileKeyProvider(_folder["file"]);

        Assert.EndsWith("Save the file of seeds as UTF-8.", seeds.Read().Fault);
        Assert.EndsWith(
            "Save the file of keys as UTF-8.",
            Assert.Throws<FormatException>(keys.GetKeys).Message
        );
    }

    [Theory]
    [InlineData("10.0.0.1:7946\n", 2)]
    [InlineData("swim-members 1\ngeneration 5\n", 1)]
    public void A_copy_is_kept_of_a_file_of_members_that_no_member_wrote(string text, int files)
    {
        File.WriteAllText(_folder["members"], text);
        Assert.Null(Errands.ReadMembers(TestCluster.Options with { MembersPath = _folder["members"] }));
        Assert.Equal(
            Enumerable.Repeat(text, files),
            Directory.GetFiles(_folder["."]).Select(File.ReadAllText)
        );
    }

    [Theory]
    [InlineData("-s")]
    [InlineData("-f")]
    public void A_file_that_is_replaced_keeps_its_mode_and_its_links(string kindOfLink)
    {
        if (!OperatingSystem.IsLinux())
        {
            Assert.Skip("It needs links and modes.");
            return;
        }

        const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        File.WriteAllText(_folder["real"], "what was there");
        File.SetUnixFileMode(_folder["real"], Mode);
        System.Diagnostics.Process.Run(
            "ln",
            [kindOfLink, _folder["real"], _folder["link"]],
            timeout: Deadline.Generous
        );
        TextFile.Replace(_folder["link"], ["new"]);
        Assert.Equal(["new\n", "new\n"], Directory.GetFiles(_folder["."]).Select(File.ReadAllText));
        Assert.Equal(Mode, File.GetUnixFileMode(_folder["real"]));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData(" # reinstate", 0)]
    [InlineData(" # leaked, do not reinstate", 1)]
    public void A_file_of_keys_remembers_what_was_retired_for_the_next_process(string comment, int retired)
    {
        using FileKeyProvider first = new(_folder["keys"]),
            next = new(_folder["keys"]);
        first.SaveKeys([_key]);
        first.SaveKeys([SwimKey.Create()]);
        Assert.True(
            OperatingSystem.IsWindows()
                || File.GetUnixFileMode(_folder["keys"]) == (UnixFileMode.UserRead | UnixFileMode.UserWrite)
        );
        var (ring, former) = (new KeyRing(default, next.GetKeys()), new FormerKeys(next));
        File.WriteAllText(_folder["keys"], _key.Reveal() + comment);
        Assert.Equal(retired, former.RetiredAmong(next.GetKeys(), ring).Length);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_file_that_cannot_be_watched_is_polled()
    {
        var changed = new TaskCompletionSource();
        using var seeds = new FileSeedProvider(_folder["later/seeds"]);
        seeds.SeedsChanged += (_, _) => changed.TrySetResult();
        Assert.Empty(await seeds.GetSeedsAsync(Deadline.Token));
        Assert.Contains("does not exist", seeds.Fault);
        Directory.CreateDirectory(_folder["later"]);
        File.WriteAllText(_folder["later/seeds"], "a:1");
        await changed.Task.Within("the file is found");
    }

    [Fact]
    public void A_relative_link_counts_from_where_its_folder_really_is()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need a privilege.");
        Directory.CreateSymbolicLink(
            _folder["current"],
            Directory.CreateDirectory(_folder["releases/1"]).FullName
        );
        File.CreateSymbolicLink(_folder["current/keys"], "../keys");
        TextFile.Replace(_folder["current/keys"], ["new"]);
        Assert.Equal("new\n", File.ReadAllText(_folder["releases/keys"]));
    }
}
