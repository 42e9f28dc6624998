namespace Swim.Host.Tests;

/// <summary>A node finds back after a restart, without seeds.</summary>
public sealed class RememberedMembersTests : NodeTests
{
    [Fact]
    public async Task A_node_finds_its_cluster_again_without_seeds()
    {
        var others = await Cluster.FormAsync(2);
        var options = TestCluster.Options with { MembersPath = Folder["members"] };
        var former = Cluster.Start(options, others[0]);
        await former.SeesAsync(others);
        await Deadline.UntilAsync(() => former.Life.Admission == Admission.Admitted, () => "it is admitted");
        await former.DisposeAsync();
        Assert.Equal(["members"], Folder.Files);

        var node = Cluster.Start(options);
        await node.SeesAsync(others);
    }

    [Theory]
    [InlineData("10.0.0.1:7946", null, false, "members-10.0.0.1-7946")]
    [InlineData("10.0.0.1:7946", "own", false, "own")]
    [InlineData("10.0.0.1:7946", "", false, null)]
    [InlineData("10.0.0.1:7946", null, true, null)]
    [InlineData("10.0.0.1:0", null, false, null)]
    [InlineData("127.0.0.1:7946", null, false, null)]
    public void R17_12_A_service_that_others_reach_at_a_fixed_port_has_a_file_outside_Development(
        string bind,
        string? chosen,
        bool isDevelopment,
        string? expected
    )
    {
        using var settings = new MemberSettings(
            new() { Bind = bind, MembersFile = chosen },
            null,
            false,
            false,
            isDevelopment
        );

        Assert.Equal(expected, Path.GetFileName(settings.Node.MembersPath));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_default_file_gets_its_folder_and_no_warning_if_that_cannot_be_made(bool isWritable)
    {
        await File.WriteAllTextAsync(Folder["file"], "", Deadline.Token);
        var path = Path.Combine(Folder[isWritable ? "folder" : "file"], "swim", "members");

        await Cluster
            .Start(TestCluster.Options with { MembersPath = path, HasDefaultMembersPath = true })
            .DisposeAsync();

        Assert.Equal(isWritable, File.Exists(path));
        Assert.Empty(Cluster.Log.Entries(TestLog.MembersNotSaved));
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
        await File.WriteAllTextAsync(Folder["members"], content, Deadline.Token);
        var node = Cluster.Start(TestCluster.Options with { MembersPath = Folder["members"] });
        Assert.Single(Cluster.Log.Entries(TestLog.MembersUnreadable));
        await node.DisposeAsync();
        Assert.Equal(
            node.Identity.Generation,
            MembersFile.Parse(File.ReadAllLines(Folder["members"])).Generation
        );
    }

    [Fact]
    public void A_file_of_another_version_is_refused_with_both_versions_and_what_to_do()
    {
        var refusal = Assert.Throws<FormatException>(() =>
            MembersFile.Parse(["swim-members 2", "generation 5", "end 0"])
        );
        Assert.Equal(
            "The file begins with 'swim-members 2', and only 'swim-members 1' can be read. Give the node a seed to join through.",
            refusal.Message
        );
    }
}
