namespace Swim.Compatibility.Tests.Files;

/// <summary>The small files beside a member give it what is in them.</summary>
public sealed class MembersKeysAndSeedsTests
{
    [Fact]
    public void The_members_that_the_release_remembered_are_known_and_its_generation_is_superseded()
    {
        var options = new SwimNodeOptions
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            MembersPath = ReleasedFiles.PathOf("members"),
        };
        var remembered = Errands.ReadMembers(options)!;
        Assert.Equal(
            ["127.0.0.1:45320", "127.0.0.1:39271"],
            remembered.Members.Select(member => $"{member}")
        );

        var behind = new NodeIdentity(new IPEndPoint(IPAddress.Loopback, 7946), 1);
        Assert.Equal(1798019489031386UL + 1, remembered.Supersede(behind).Generation);
    }

    [Fact]
    public void The_keys_that_the_release_saved_are_those_in_the_file()
    {
        using var file = new FileKeyProvider(ReleasedFiles.PathOf("keys"));
        Assert.Equal(
            new[]
            {
                "Gx6yw8pgqsjtl7UrJA7h6EabiIDzxwng3GwoBGfeeno=",
                "kzbqdHyPdKkiGummFhMxki2Qv7eJVsqSxk8YAbYTa6A=",
            }.Select(SwimKey.Parse),
            file.GetKeys()
        );
        Assert.Equal(["85b42fad", "a19ed8ba"], file.GetKeys().Select(key => key.Id));
    }

    [Fact]
    public async Task A_seeds_file_gives_its_addresses_and_names()
    {
        using var file = new FileSeedProvider(ReleasedFiles.PathOf("seeds"));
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
