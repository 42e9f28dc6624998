using System.Net;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Host.Tests.Seeds;

/// <summary>A node finds back after a restart, without seeds.</summary>
public sealed class RememberedMembersTests
{
    [Fact]
    public async Task A_node_finds_its_cluster_again_without_seeds()
    {
        using var folder = new Folder();
        await using var cluster = new TestCluster();
        var others = await cluster.FormAsync(2);
        var options = TestCluster.Options with { MembersPath = folder["members"] };
        var former = cluster.Start(options, others[0]);
        await former.SeesAsync(others);
        await former.DisposeAsync();
        Assert.Equal(["members"], folder.Files);

        var node = cluster.Start(options);
        await node.SeesAsync(others);
    }

    [Theory]
    [InlineData("")]
    [InlineData("nonsense")]
    [InlineData("swim-members 1\ngeneration 5\n10.0.0.1:7946\n")]
    [InlineData("swim-members 1\ngeneration 5\n10.0.0.1:7946\nend 2\n")]
    [InlineData("swim-members 1\ngeneration x\nend 0\n")]
    [InlineData("swim-members 1\ngeneration 5\nseed.example.org:1\nend 1\n")]
    [InlineData("swim-members 2\ngeneration 5\nend 0\n")]
    public async Task A_damaged_file_is_logged_and_replaced(string content)
    {
        using var folder = new Folder();
        await File.WriteAllTextAsync(folder["members"], content, Deadline.Token);
        await using var cluster = new TestCluster();
        var node = cluster.Start(TestCluster.Options with { MembersPath = folder["members"] });
        Assert.Single(cluster.Log.Entries(TestLog.MembersUnreadable));
        await node.DisposeAsync();
        Assert.Equal(
            node.Identity.Generation,
            MembersFile.Parse(File.ReadAllLines(folder["members"])).Generation
        );
    }

    [Fact]
    public void A_file_of_another_version_is_refused_with_both_versions_and_what_to_do()
    {
        using var folder = new Folder();
        File.WriteAllText(folder["members"], "swim-members 2\ngeneration 5\nend 0\n");
        var refusal = Assert.Throws<FormatException>(() =>
            MembersFile.Parse(File.ReadAllLines(folder["members"]))
        );
        Assert.Equal(
            "The file begins with 'swim-members 2', and only 'swim-members 1' can be read. Give the node a seed to join through.",
            refusal.Message
        );
    }
}
