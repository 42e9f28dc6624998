using System.Globalization;

namespace Swim.Compatibility.Tests.Files;

/// <summary>The small files beside a member give it what is in them.</summary>
public sealed class MembersKeysAndSeedsTests
{
    public static TheoryData<string> Versions => [.. Releases.All];

    public static TheoryData<string> VersionsWithDefaultFile => [.. Releases.From(Releases.V1822)];

    [Theory]
    [MemberData(nameof(Versions))]
    public void The_members_that_the_release_remembered_are_known_and_its_generation_is_superseded(
        string version
    )
    {
        var options = new SwimNodeOptions
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            MembersPath = ReleasedFiles.PathOf(version, "members"),
        };
        var lines = File.ReadAllLines(options.MembersPath);
        var generation = ulong.Parse(lines[1]["generation ".Length..], CultureInfo.InvariantCulture);

        var remembered = Errands.ReadMembers(options)!;
        Assert.NotEmpty(remembered.Members);
        Assert.Equal(
            lines[2..^1].Where(line => !line.StartsWith('#')),
            remembered.Members.Select(member => $"{member}")
        );

        var behind = new NodeIdentity(new IPEndPoint(IPAddress.Loopback, 7946), 1);
        Assert.Equal(generation + 1, remembered.Supersede(behind).Generation);
    }

    /// <summary>R17.12: the comments of the file say with which set-up the member was admitted, and which seeds had left.</summary>
    [Theory]
    [MemberData(nameof(VersionsWithDefaultFile))]
    public void The_default_members_file_keeps_its_name_and_tells_of_the_last_run(string version)
    {
        using var keys = new FileKeyProvider(ReleasedFiles.PathOf(version, "keys"));
        using var settings = new MemberSettings(new() { Bind = "0.0.0.0:17946" }, null, false, false, false);
        var name = Path.Combine(settings.Node.MembersPath!.Split(Path.DirectorySeparatorChar)[^2..]);
        var path = Path.Combine(ReleasedFiles.PathOf(version, "state"), name);

        var remembered = Errands.ReadMembers(settings.Node with { MembersPath = path });

        Assert.NotNull(remembered);
        Assert.Equal([IPEndPoint.Parse("127.0.0.1:17947")], remembered.Members);
        Assert.Equal([IPEndPoint.Parse("127.0.0.1:17948")], remembered.Leavers);
        Assert.Equal(
            MembersFile.SetupsOf(IPEndPoint.Parse("127.0.0.1:17946"), ["orders"], keys.GetKeys()),
            remembered.Setups
        );
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public void The_keys_that_the_release_saved_are_those_in_the_file(string version)
    {
        var path = ReleasedFiles.PathOf(version, "keys");
        using var file = new FileKeyProvider(path);

        Assert.Equal(2, file.GetKeys().Count);
        Assert.Equal(
            File.ReadLines(path).Where(line => !line.StartsWith('#')),
            file.GetKeys().Select(key => $"{key.Reveal()} # {key.Id}")
        );
    }

    /// <summary>The file of each release has the same seeds, written in the ways that the release accepts.</summary>
    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_seeds_file_gives_its_addresses_and_names(string version)
    {
        using var file = new FileSeedProvider(ReleasedFiles.PathOf(version, "seeds"));
        var seeds = await file.GetSeedsAsync(Deadline.Token);
        Assert.Equal(
            [
                ("10.0.0.1", 7946),
                ("[fd00::1]", 7946),
                ("swim.example.org", 7946),
                ("_swim._udp.example.org", 0),
            ],
            seeds.Select(seed => (seed.Host, seed.Port))
        );
    }
}
