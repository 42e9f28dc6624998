using System.Net;
using Swim.Core;
using Swim.Recording;

namespace Swim.Host.Tests.Processes;

/// <summary>The recordings of real processes are complete, however the processes end.</summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class AgentRecordingTests
{
    /// <summary>The process buffers no entry: its recording implies every packet that it ever sent.</summary>
    [Fact]
    public async Task The_recording_of_a_killed_agent_is_within_its_bound_and_complete_up_to_its_last_packet()
    {
        const int MaxBytes = 65_536;

        using var folder = new Folder();

        // The peer stays a member, and gets datagrams only.
        string[] config = ["--config", "lan", "suspect-to-down-after=1h", "syncs=off"];
        string[] recording = ["--record", folder["agent"], "--record-max-bytes", $"{MaxBytes}"];
        await using var agent = AgentProcess.Start(["--bind", "127.0.0.1:0", .. recording, .. config]);
        var listening = await agent.UntilAsync("it listens", entry => entry.Name == "listening");
        var target = new NodeIdentity(IPEndPoint.Parse(listening.EndPoint), listening.Generation);
        using var peer = new RawPeer();
        var received = new List<RawPacket>();

        var announce = RawPacket.Encode(
            new PacketHeader<NodeIdentity>(peer.Identity, 0, target, MessageKind.Announce, default, 0, 0)
        );

        for (var isLast = false; !isLast; )
        {
            isLast = File.Exists(folder["agent.1"]);
            peer.Send(announce, target.EndPoint);
            received.AddRange(await peer.ReceiveUntilAsync(MessageKind.Feed));
        }

        await agent.SignalAsync("KILL");
        Assert.NotEqual(0, await agent.ExitAsync());
        received.AddRange(await peer.ReceivedAsync());

        Assert.InRange(folder.Files.Sum(name => new FileInfo(folder[name]).Length), 1, MaxBytes);
        var (before, replayed) = (ReplayedNode.Of(folder["agent.1"]), ReplayedNode.Of(folder["agent"]));
        Assert.Equal(ReplayedNode.Hash(before.Last), ReplayedNode.Hash(replayed.Steps[0].Before));
        Assert.IsType<StepTaken<NodeIdentity>>(replayed.Entries[^1]);
        Assert.Equal(target, replayed.Last.Identity);

        var sent = before
            .Steps.Concat(replayed.Steps)
            .SelectMany(step => step.Effects)
            .OfType<Effect<NodeIdentity>.Send>()
            .Select(send => send.Item.Header)
            .Where(header => header.Destination == peer.Identity)
            .ToList();

        // The kill can come between a step and its packet.
        Assert.InRange(sent.Count, received.Count, received.Count + 1);
        Assert.Equal(received.Select(packet => packet.Header), sent.Take(received.Count));
    }

    [Theory]
    [InlineData("--record-max-bytes must be at least 65536", "--record", "agent", "--record-max-bytes", "5")]
    [InlineData("--record-max-bytes needs --record", "--record-max-bytes", "70000")]
    public async Task An_agent_refuses_a_bound_of_its_recording_that_it_cannot_keep_in_one_line(
        string words,
        params string[] arguments
    )
    {
        await using var agent = AgentProcess.Start(["--bind", "127.0.0.1:0", .. arguments]);
        Assert.Equal(2, await agent.ExitAsync());
        Assert.Contains(words, Assert.Single(agent.Errors));
        Assert.False(File.Exists("agent"));
    }

    [Fact]
    public async Task An_agent_refuses_to_record_to_a_missing_folder_in_one_line()
    {
        using var folder = new Folder();
        await using var agent = AgentProcess.Start(
            "--bind",
            "127.0.0.1:0",
            "--record",
            folder["missing/agent"]
        );
        Assert.Equal(2, await agent.ExitAsync());
        Assert.Matches("there is no folder.*--record", Assert.Single(agent.Errors));
        Assert.Empty(agent.Events);
    }
}
