namespace Swim.Host.Tests;

/// <summary>R17.1: each member knows the names and the tags of the others.</summary>
public sealed class MetadataTests : NodeTests
{
    [Fact]
    public void Members_know_names_tags_and_instances_which_a_restart_changes_and_a_rejoin_does_not()
    {
        var (cluster, tags) = (new VirtualCluster(), Metadata.Tags(("role", "web"), ("zone", "eu")));
        var silent = cluster.Start();
        var web = cluster.Start(Defaults with { Name = "web-1", Tags = tags }, silent);
        var first = Said();
        Assert.All([silent, web], at =>
            Assert.NotEqual(Guid.Empty, at.Member.Snapshot.GetMetadata(silent.Identity).InstanceId)
        );
        web.Leave();
        cluster.After(1, () => web.Do(web.Member.Rejoin));
        Assert.Equal(first, Said());
        web.Start();
        Assert.NotEqual(first, Said());

        Guid Said()
        {
            cluster.Run(5);
            var said = silent.Member.Snapshot.GetMetadata(web.Identity);
            Assert.Equal("web-1", said.Name);
            Assert.Equal(tags, said.Tags);
            return said.InstanceId;
        }
    }

    [Fact]
    public async Task A_reader_sees_that_tags_changed()
    {
        var first = Cluster.Start(Metadata.Named("first", ("load", "low")));
        var second = Cluster.Start(first);
        await second.HearsOfAsync(first, "the first tags", metadata => metadata.Tags.Count == 1);

        await using var events = await second.FollowAsync();
        await first.UpdateTagsAsync(Metadata.Tags(("load", "high")), Deadline.Token);
        var (changed, snapshot) = await events.UntilAsync(SwimEventKind.MetadataChanged);

        // The admission of either member changes its metadata too, and may come first.
        while (snapshot.GetMetadata(first.Identity).Tags["load"] == "low")
        {
            (changed, snapshot) = await events.UntilAsync(SwimEventKind.MetadataChanged);
        }

        Assert.Equal(first.Identity, changed.Identity);
        Assert.False(changed.IsAboutMember || changed.IsAboutLink);
        Assert.Equal("first", snapshot.GetMetadata(changed.Identity).Name);
        Assert.Equal("high", snapshot.GetMetadata(changed.Identity).Tags["load"]);
    }

    [Fact]
    public async Task Sixty_four_kibibytes_of_tags_reach_the_others()
    {
        var nodes = await Cluster.FormAsync(3);

        // The rest is the version, the instance id, and the lengths of the texts.
        var long64 = new string('x', SharedItem.MaxLength - MemberTraits.MaxSize - 26);
        await nodes[1].UpdateTagsAsync(Metadata.Tags(("k", long64)), Deadline.Token);

        foreach (var node in nodes)
        {
            await node.HearsOfAsync(nodes[1], "knows the long tag", metadata =>
                metadata.Tags.GetValueOrDefault("k") == long64
            );
        }

        var refused = await Assert.ThrowsAsync<ArgumentException>(() =>
            nodes[1].UpdateTagsAsync(Metadata.Tags(("k", long64 + "x")), Deadline.Token)
        );
        Assert.Contains(
            "tags must take at most 65527 bytes with the name and the subscriptions, and not 65528",
            refused.Message
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_longest_tags_leave_room_for_a_rotation_of_the_keys()
    {
        using var clock = new FastClock();
        await using var cluster = new TestCluster();
        var options = TestCluster.Options with { Keys = [SwimKey.Create()], TimeProvider = clock };
        var nodes = await cluster.FormAsync(2, options);
        var longest = new string('x', SharedItem.MaxLength - MemberTraits.MaxSize - 26 - KeyClaim.MaxSize);
        var refused = await Assert.ThrowsAsync<ArgumentException>(() =>
            nodes[1].UpdateTagsAsync(Metadata.Tags(("k", longest + "x")), Deadline.Token)
        );
        Assert.Contains(
            "tags must take at most 64489 bytes with the name and the subscriptions, and not 64490",
            refused.Message
        );

        await nodes[1].UpdateTagsAsync(Metadata.Tags(("k", longest)), Deadline.Token);
        var next = await nodes[0].Keys.RotateAsync(cancellationToken: Deadline.Token);
        await Deadline.UntilAsync(
            () => nodes.All(node => node.Keys.Uses is [var only] && only.Id == next),
            () => "all have the new key alone"
        );
    }

    [Fact]
    public async Task Name_and_tags_come_from_the_configuration()
    {
        using var host = TestHost.Create(member =>
            member.Bind(
                TestHost
                    .Configuration(("Swim:Name", "web-1"), ("Swim:Tags:zone", "eu-1"))
                    .GetSection(SwimOptions.SectionName)
            )
        );
        await host.StartAsync(Deadline.Token);
        var cluster = host.Cluster;
        var metadata = cluster.GetMetadata(cluster.Identity);
        Assert.Equal("web-1", metadata.Name);
        Assert.Equal(Metadata.Tags(("zone", "eu-1")), metadata.Tags);
        await cluster.UpdateTagsAsync(Metadata.Tags(("zone", "eu-2")), Deadline.Token);
        Assert.Equal("eu-2", cluster.GetMetadata(cluster.Identity).Tags["zone"]);
        await host.StopAsync(Deadline.Token);
    }

    [Fact]
    public void A_content_is_read_once_and_junk_counts_as_no_metadata()
    {
        var random = new Random(1);
        var valid = MetadataFormat
            .Encode(
                "name",
                Metadata.Tags(("a", "b"), ("c", "d")),
                Guid.NewGuid(),
                KeyClaim.None,
                default,
                "tags"
            )
            .ToArray();
        Assert.Equal("name", MetadataFormat.Decode(valid).Name);
        Assert.Same(MetadataFormat.Decode(valid), MetadataFormat.Decode(valid));

        // The last byte has the traits, without which the rest is still read.
        for (var length = 0; length < valid.Length - 1; length++)
        {
            Assert.Same(MemberMetadata.None, MetadataFormat.Decode(valid[..length]));
        }

        for (var attempt = 0; attempt < 10_000; attempt++)
        {
            var junk = valid.ToArray();
            junk[random.Next(junk.Length)] = (byte)random.Next(256);
            junk[random.Next(junk.Length)] = (byte)random.Next(256);
            Assert.NotNull(MetadataFormat.Decode(junk));
        }
    }
}
