namespace Swim.Host.Tests;

/// <summary>The recordings of real processes are complete, however the processes end.</summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class AgentRecordingTests : NodeTests
{
    /// <summary>The process buffers no entry: its recording implies every packet that it ever sent.</summary>
    [Fact]
    public async Task The_recording_of_a_killed_agent_is_within_its_bound_and_complete_up_to_its_last_packet()
    {
        const int MaxBytes = 65_536;

        // The peer stays a member, and gets datagrams only.
        string[] config = ["--config", "lan", "suspect-to-down-after=1h", "syncs=off"];
        string[] recording = ["--record", Folder["agent"], "--record-max-bytes", $"{MaxBytes}"];
        await using var agent = AgentProcess.Start(["--bind", "127.0.0.1:0", .. recording, .. config]);
        var listening = await agent.UntilAsync("it listens", entry => entry.Name == "listening");
        var target = new NodeIdentity(IPEndPoint.Parse(listening.EndPoint), listening.Generation);
        var received = new List<RawPacket>();

        var announce = RawPacket.Encode(Header(MessageKind.Announce, Peer.Identity, target));

        for (var isLast = false; !isLast; )
        {
            isLast = File.Exists(Folder["agent.1"]);
            Peer.Send(announce, target.EndPoint);
            received.AddRange(await Peer.ReceiveUntilAsync(MessageKind.Feed));
        }

        await agent.SignalAsync("KILL");
        Assert.NotEqual(0, await agent.ExitAsync());
        received.AddRange(await Peer.ReceivedAsync());

        Assert.InRange(Folder.Files.Sum(name => new FileInfo(Folder[name]).Length), 1, MaxBytes);
        var (before, replayed) = (ReplayedNode.Of(Folder["agent.1"]), ReplayedNode.Of(Folder["agent"]));
        Assert.Equal(ReplayedNode.Hash(before.Last), ReplayedNode.Hash(replayed.Steps[0].Before));
        Assert.IsType<StepTaken<NodeIdentity>>(replayed.Entries[^1]);
        Assert.Equal(target, replayed.Last.Identity);

        var sent = before
            .Steps.Concat(replayed.Steps)
            .SelectMany(step => step.Effects)
            .OfType<Effect<NodeIdentity>.Send>()
            .Select(send => send.Item.Header)
            .Where(header => header.Destination == Peer.Identity)
            .ToList();

        // The kill can come between a step and its packet.
        Assert.InRange(sent.Count, received.Count, received.Count + 1);
        Assert.Equal(received.Select(packet => packet.Header), sent.Take(received.Count));
    }

    [Theory]
    [InlineData("--record-max-bytes must be at least 65536", "--record", "agent", "--record-max-bytes", "5")]
    [InlineData("there is no folder.*--record", "--record", "missing/agent")]
    [InlineData("--record-max-bytes needs --record", "--record-max-bytes", "70000")]
    public async Task An_agent_refuses_a_recording_that_it_cannot_keep_in_one_line(
        string words,
        params string[] arguments
    )
    {
        await using var agent = AgentProcess.Start(["--bind", "127.0.0.1:0", .. arguments]);
        Assert.Equal(2, await agent.ExitAsync());
        Assert.Matches(words, Assert.Single(agent.Errors));
        Assert.Empty(agent.Events);
        Assert.False(File.Exists("agent"));
    }
}
