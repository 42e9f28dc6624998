namespace Swim.Host.Tests;

/// <summary>What is open when the streams end, or when the network is down. Disposing checks the buffers.</summary>
public sealed class EndTests
{
    [Fact]
    public async Task Disposing_ends_connections_in_every_state()
    {
        Needs.Linux("a full backlog that drops connections");
        var settings = new StreamSettings { MaxReceivedFrames = 1, ConnectTimeout = TimeSpan.FromMinutes(1) };
        var member = new TestStreams(settings);
        await using var friend = new TestStreams(new StreamSettings { MaxQueuedBytes = 16 << 20 });

        // Frames wait for the loop and for room, one is incomplete, one cannot be written, and one waits to connect.
        friend.Send(member, new byte[200_000]);
        friend.Send(member, new byte[200_000]);
        friend.Send(member, new byte[200_000]);
        using var half = await RawStream.ConnectAsync(member.EndPoint);
        await half.SendAsync(RawStream.Frame(length: 100, bytes: 50));
        using var silent = new RawListener(backlog: 0);
        using var first = await RawStream.ConnectAsync(silent.EndPoint);
        member.Transport.Send(silent.Identity, [1], answer: null);
        using var idle = new RawListener();

        for (var count = 0; count < 4; count++)
        {
            member.Transport.Send(idle.Identity, new byte[250_000], answer: null);
        }

        using var accepted = await idle.AcceptAsync();
        await member.OpenAsync(4);
        await Deadline.UntilAsync(() => member.Transport.HasQueued, () => "a frame waits for the loop");

        await member.DisposeAsync();
        await half.ClosedAsync();
        await friend.OpenAsync(0);

        // The port is free again, although connections to it were open.
        using var next = new TcpListener(member.EndPoint);
        next.Start();
    }

    [Fact]
    public async Task Disposing_alone_ends_all_soon()
    {
        await using var member = new TestStreams();
        using var peer = await RawStream.ConnectAsync(member.EndPoint);
        await peer.SendAsync(RawStream.Frame(1, 1));
        await Deadline.UntilAsync(() => member.Transport.HasQueued, () => "a frame waits for the loop");
        member.Transport.Dispose();
        await peer.ClosedAsync();
        await member.OpenAsync(0);
        Assert.Equal(0, member.Buffers.Rented);

        // A loop that has not ended yet may still send.
        member.Transport.Send(member.Identity, [1], answer: null);
        Assert.Equal(0, member.Buffers.Rented);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task While_cut_off_nothing_passes_in_either_direction()
    {
        await using var member = new TestStreams();
        await using var friend = new TestStreams();
        member.Send(friend, 1);
        Assert.Equal([1], await friend.ReceiveAsync());
        friend.Transport.CutOff(true);
        await member.OpenAsync(0);

        friend.Send(member, 2);
        Assert.Equal(member.Identity, await friend.FailureAsync());
        await RawStream.RefusedAsync(friend.EndPoint);
        Assert.Equal(0, friend.Transport.OpenConnections);

        // It was no fault of the other member, which is not remembered as unreachable.
        friend.Transport.CutOff(false);
        friend.Send(member, 3);
        Assert.Equal([3], await member.ReceiveAsync());
    }
}
