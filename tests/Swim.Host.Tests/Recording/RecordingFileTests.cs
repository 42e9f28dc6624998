namespace Swim.Host.Tests;

/// <summary>The file of a recording: whatever fails is said once, and the node runs.</summary>
public sealed class RecordingFileTests : NodeTests
{
    [Theory]
    [InlineData("precious", null)]
    [InlineData("node", 65_536L)]
    [InlineData("missing/node", null)]
    [InlineData(".", null)]
    public async Task What_is_in_the_way_is_not_touched_and_the_node_runs_without_recording(
        string name,
        long? bound
    )
    {
        string[] others = [Folder["node.1"], Folder["precious"]];
        Array.ForEach(others, path => File.WriteAllText(path, "precious"));
        var node = Cluster.Start(
            TestCluster.Options with
            {
                RecordingPath = Folder[name],
                RecordingMaxBytes = bound,
            }
        );
        Assert.Contains("Record to a file of its own", (await node.HintAsync(SwimHintKind.NotSaved)).Text);
        Assert.Equal(
            ["precious", "precious"],
            Directory.GetFileSystemEntries(Folder["."]).Select(File.ReadAllText)
        );
    }

    [Theory]
    [InlineData(null, 3)]
    [InlineData(65_536L, 2)]
    public async Task Earlier_recordings_are_kept_within_the_bound_and_one_in_use_is_left_alone(
        long? bound,
        int files
    )
    {
        var options = TestCluster.Options with
        {
            RecordingPath = Folder["node"],
            RecordingMaxBytes = bound,
            LeaveTimeout = TimeSpan.FromMinutes(1),
        };

        for (var start = 0; start < 3; start++)
        {
            var node = Cluster.Start(options);
            await Cluster.Start(options).HintAsync(SwimHintKind.NotSaved);
            await node.DisposeAsync();

            File.SetLastWriteTimeUtc(Folder["node"], DateTime.UnixEpoch.AddDays(start));
        }

        Assert.Equal(
            files,
            Directory.GetFiles(Folder["."]).Count(path => ReplayedNode.Of(path).Steps.Count > 0)
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_disk_and_a_log_that_stall_do_not_hold_up_the_node()
    {
        var stall = new TaskCompletionSource();
        var log = new TestLog { OnLog = _ => stall.Task.Wait() };
        var options = TestCluster.Options with
        {
            LoggerFactory = log,
            RecordingPath = Folder["node"],
            CreateRecording = path => new FailingDisk(path) { Ready = stall.Task },
        };
        await using var node = await Task.Run(() => SwimNode.Start(options)).Within("it starts");

        for (var count = 0; count < QueuedLog.Capacity; count++)
        {
            await node.UpdateTagsAsync(
                    new Dictionary<string, string> { ["count"] = $"{count}" },
                    Deadline.Token
                )
                .Within("the loop runs");
        }

        await Cluster.Start(node).SeesAsync(node);
        stall.SetResult();
        await log.UntilAsync(81, 1, "lost entries are counted");
    }

    [Fact]
    public async Task A_disk_that_fails_later_is_logged_once_and_the_node_continues()
    {
        FailingDisk disk = null!;

        var first = Cluster.Start();
        var node = Cluster.Start(
            TestCluster.Options with
            {
                RecordingPath = Folder["node"],
                CreateRecording = path => disk = new FailingDisk(path),
            },
            first
        );

        await node.SeesAsync(first);
        disk.IsFull = true;
        var failures = await Cluster.Log.UntilAsync(TestLog.RecordingFailed, 1, "it is logged");
        Assert.Equal(LogLevel.Error, failures[0].Level);
        Assert.Contains("no space left", failures[0].Message);
        Assert.Contains(Folder["node"], failures[0].Message);

        // It continues: it detects members that join after that.
        var last = Cluster.Start(first);
        await node.SeesAsync(first, last);
        await last.SeesAsync(first, node);
        Assert.Single(Cluster.Log.Entries(TestLog.RecordingFailed));
        await node.DisposeAsync();

        // All that was recorded before is good.
        Assert.NotEmpty(ReplayedNode.Of(Folder["node"]).Steps);
    }

    /// <summary>A new file on a disk that is full from some time on.</summary>
    private sealed class FailingDisk(string path)
        : FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0)
    {
        public volatile bool IsFull;

        public Task Ready { get; init; } = Task.CompletedTask;

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            Ready.Wait();

            if (IsFull)
            {
                throw new IOException("no space left on device");
            }

            base.Write(buffer);
        }
    }
}
