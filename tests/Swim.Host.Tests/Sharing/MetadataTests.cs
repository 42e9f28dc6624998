using System.Net;
using Microsoft.Extensions.Hosting;

namespace Swim.Host.Tests.Sharing;

/// <summary>R17.1: each member knows the names and the tags of the others.</summary>
public sealed class MetadataTests : NodeTests
{
    [Fact]
    public async Task Members_know_the_names_and_tags_of_each_other()
    {
        var web = Cluster.Start(Metadata.Named("web-1", ("zone", "eu"), ("role", "web")));
        var store = Cluster.Start(Metadata.Named("db-1", ("zone", "us")), web);

        var seen = await store.HearsOfAsync(web, "db-1 knows web-1", metadata => metadata.Name == "web-1");
        Assert.Equal(Metadata.Tags(("role", "web"), ("zone", "eu")), seen.Tags);
        await web.HearsOfAsync(store, "web-1 knows db-1", metadata => metadata.Name == "db-1");
        Assert.Equal("web-1", web.GetMetadata(web.Identity).Name);
        Assert.NotEqual(web.GetMetadata(store.Identity).InstanceId, seen.InstanceId);
    }

    [Fact]
    public async Task A_reader_sees_that_tags_changed()
    {
        var first = Cluster.Start(Metadata.Named("first", ("load", "low")));
        var second = Cluster.Start(first);
        await second.HearsOfAsync(first, "the first tags", metadata => metadata.Tags.Count == 1);

        await using var events = second.WatchAsync(Deadline.Token).GetAsyncEnumerator(Deadline.Token);
        await events.ResynchronizedAsync();
        await first.UpdateTagsAsync(Metadata.Tags(("load", "high")), Deadline.Token);
        var (changed, snapshot) = await events.UntilAsync(SwimEventKind.MetadataChanged);

        Assert.Equal(first.Identity, changed.Identity);
        Assert.False(changed.IsAboutMember || changed.IsAboutLink);
        Assert.Equal("first", snapshot.GetMetadata(changed.Identity).Name);
        Assert.Equal("high", snapshot.GetMetadata(changed.Identity).Tags["load"]);
    }

    [Fact]
    public async Task A_member_without_a_name_and_tags_says_nothing()
    {
        var nodes = await Cluster.FormAsync(2);
        Assert.Same(MemberMetadata.None, nodes[0].GetMetadata(nodes[0].Identity));
        Assert.Same(MemberMetadata.None, nodes[0].GetMetadata(nodes[1].Identity));
    }

    [Fact]
    public async Task Sixty_four_kibibytes_of_tags_reach_the_others()
    {
        var nodes = await Cluster.FormAsync(3);

        // The rest is the version, the instance id, and the lengths of the texts.
        var long64 = new string('x', SharedItem.MaxLength - 26);
        await nodes[1].UpdateTagsAsync(Metadata.Tags(("k", long64)), Deadline.Token);

        foreach (var node in nodes)
        {
            await node.HearsOfAsync(
                nodes[1],
                "knows the long tag",
                metadata => metadata.Tags.GetValueOrDefault("k") == long64
            );
        }

        var refused = await Assert.ThrowsAsync<ArgumentException>(() =>
            nodes[1].UpdateTagsAsync(Metadata.Tags(("k", long64 + "x")), Deadline.Token)
        );
        Assert.Contains(
            "tags must take at most 65536 bytes with the name, and not 65537",
            refused.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_longest_tags_leave_room_for_a_rotation_of_the_keys()
    {
        var nodes = await Cluster.FormAsync(2, TestCluster.Options with { Keys = [SwimKey.Create()] });
        var longest = new string('x', SharedItem.MaxLength - 26 - KeyClaim.MaxSize);
        var refused = await Assert.ThrowsAsync<ArgumentException>(() =>
            nodes[1].UpdateTagsAsync(Metadata.Tags(("k", longest + "x")), Deadline.Token)
        );
        Assert.Contains(
            "tags must take at most 64498 bytes with the name, and not 64499",
            refused.Message,
            StringComparison.Ordinal
        );

        await nodes[1].UpdateTagsAsync(Metadata.Tags(("k", longest)), Deadline.Token);
        var next = await nodes[0].Keys.RotateAsync(cancellationToken: Deadline.Token);
        await Deadline.UntilAsync(
            () => nodes.All(node => node.Keys.Uses is [var only] && only.Id == next),
            () => "all have the new key alone"
        );
    }

    [Fact]
    public async Task A_restart_is_another_instance_and_a_rejoin_is_not()
    {
        var observer = Cluster.Start();
        var first = Cluster.Start(Metadata.Named("web-1"), observer);
        var before = await observer.HearsOfAsync(first, "knows it", metadata => metadata.Name == "web-1");

        await first.LeaveAsync(Deadline.Token);
        await observer.LosesAsync(first.Identity);
        await first.RejoinAsync(Deadline.Token);
        var rejoined = await observer.HearsOfAsync(first, "it is back", metadata => metadata.Name == "web-1");
        Assert.Equal(before.InstanceId, rejoined.InstanceId);

        var endPoint = first.Identity.EndPoint;
        await first.DisposeAsync();
        var second = Cluster.Start(Metadata.Named("web-1") with { BindEndPoint = endPoint }, observer);
        var restarted = await observer.HearsOfAsync(
            second,
            "it restarted",
            metadata => metadata.Name == "web-1"
        );
        Assert.NotEqual(before.InstanceId, restarted.InstanceId);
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
        var cluster = host.Cluster();
        var metadata = cluster.GetMetadata(cluster.Identity);
        Assert.Equal("web-1", metadata.Name);
        Assert.Equal(Metadata.Tags(("zone", "eu-1")), metadata.Tags);
        await cluster.UpdateTagsAsync(Metadata.Tags(("zone", "eu-2")), Deadline.Token);
        Assert.Equal("eu-2", cluster.GetMetadata(cluster.Identity).Tags["zone"]);
        await host.StopAsync(Deadline.Token);
    }

    [Theory]
    [InlineData("", "k", "v", "Name must have from 1 to 255 characters")]
    [InlineData("n", "", "v", "Tags must have keys of 1 to 80 characters")]
    [InlineData("n", "k", null, "Tags must not contain null")]
    public void What_is_out_of_bounds_is_named(string name, string key, string? value, string message)
    {
        var options = new SwimNodeOptions
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            Name = name,
            Tags = new Dictionary<string, string> { [key] = value! },
        };
        var refused = Assert.Throws<ArgumentException>(options.Validate);
        Assert.StartsWith(message, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Junk_counts_as_no_metadata()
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

        for (var length = 0; length < valid.Length; length++)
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

    [Fact]
    public void A_content_is_read_once()
    {
        var content = MetadataFormat
            .Encode("name", Metadata.Tags(), Guid.NewGuid(), KeyClaim.None, default, "tags")
            .ToArray();
        Assert.Same(MetadataFormat.Decode(content), MetadataFormat.Decode(content));
    }
}
