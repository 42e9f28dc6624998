using System.Globalization;

namespace Swim.Compatibility.Tests.Files;

/// <summary>The small files beside a member give it what is in them.</summary>
public sealed class MembersKeysAndSeedsTests
{
    public static TheoryData<string> Versions => [.. Releases.All];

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
        Assert.Equal(lines[2..^1], remembered.Members.Select(member => $"{member}"));

        var behind = new NodeIdentity(new IPEndPoint(IPAddress.Loopback, 7946), 1);
        Assert.Equal(generation + 1, remembered.Supersede(behind).Generation);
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
