namespace Swim.Host.Tests;

/// <summary>R20.15: a full disk delays a recording, and destroys none.</summary>
public sealed class FullDiskTests : NodeTests
{
    [Fact]
    public async Task A_recording_has_no_gap_when_its_disk_has_room_again()
    {
        var (node, disk) = StartRecording();

        disk.IsFull = true;
        await node.SeesAsync(Cluster.Start(node));
        Assert.Contains("waits in memory", (await node.HintAsync(SwimHintKind.NotSaved)).Text);
        disk.IsFull = false;

        await Deadline.UntilAsync(
            () => node.Hints.All(hint => hint.Kind != SwimHintKind.NotSaved),
            () => "the hint ends"
        );
        await node.DisposeAsync();
        Assert.Empty(Cluster.Log.Entries(TestLog.RecordingFailed));
        Assert.NotEmpty(ReplayedNode.Of(Folder["node"]).Steps);
    }

    [Fact]
    public async Task A_member_stops_without_waiting_for_room()
    {
        var (node, disk) = StartRecording();
        disk.IsFull = true;

        await node.DisposeAsync().Within("it stops");
    }

    [Fact]
    public async Task A_start_that_could_record_nothing_does_not_replace_the_recording_before_it()
    {
        await File.WriteAllBytesAsync(Folder["node"], [], Deadline.Token);
        var earlier = Cluster.Start(TestCluster.Options with { RecordingPath = Folder["node.1"] });
        await earlier.DisposeAsync();
        var before = await File.ReadAllBytesAsync(Folder["node.1"], Deadline.Token);

        Cluster.Start(
            TestCluster.Options with
            {
                RecordingPath = Folder["node"],
                RecordingMaxBytes = 1 << 20,
            }
        );

        Assert.Equal(before, await File.ReadAllBytesAsync(Folder["node.1"], Deadline.Token));
    }

    private (SwimNode Node, SmallDisk Disk) StartRecording()
    {
        SmallDisk disk = null!;
        var options = TestCluster.Options with
        {
            RecordingPath = Folder["node"],
            CreateRecording = path => disk = new SmallDisk(path),
            LeaveTimeout = Deadline.Longest,
        };
        var node = Cluster.Start(options);
        return (node, disk);
    }

    /// <summary>A disk that writes only a part of each write while it is full, as a real disk can.</summary>
    private sealed class SmallDisk(string path)
        : FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0)
    {
        public volatile bool IsFull;

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            if (IsFull)
            {
                RandomAccess.Write(SafeFileHandle, buffer[..(buffer.Length / 2)], Position);
                throw new IOException(
                    "No space left",
                    OperatingSystem.IsWindows() ? unchecked((int)0x80070070) : 28
                );
            }

            base.Write(buffer);
        }
    }
}
