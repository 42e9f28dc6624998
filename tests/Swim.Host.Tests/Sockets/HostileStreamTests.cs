namespace Swim.Host.Tests;

/// <summary>Connections that do harm, by intention or not. After each the member still serves its friends.</summary>
public sealed class HostileStreamTests
{
    [Theory]
    [InlineData("GET / HTTP/1.1\r\n\r\n")]
    [InlineData("\0\0\0\0")]
    [InlineData("\0\u0004\0\u0001")]
    [InlineData("\u00ff\u00ff\u00ff\u00ff")]
    public async Task A_length_out_of_bounds_closes_the_connection(string junk)
    {
        await using var member = new TestStreams();
        using var hostile = await RawStream.ConnectAsync(member.EndPoint);
        await hostile.SendAsync(Encoding.Latin1.GetBytes(junk));
        await hostile.ClosedAsync();
        await member.RefusedAsync("frame_size");
        Assert.Equal(0, member.Buffers.Peak);
        await AssertServesAsync(member);
    }

    /// <summary>A stream of valid frames without end, while the loop takes none.</summary>
    [Fact]
    public async Task An_endless_stream_waits_and_takes_no_memory()
    {
        const int Size = 100_000;
        var clock = new FakeTimeProvider();
        await using var member = new TestStreams(new() { Clock = clock, MaxReceivedFrames = 4 });
        using var hostile = await RawStream.ConnectAsync(member.EndPoint);
        var frame = RawStream.Frame(Size, Size);
        var sending = SendAllAsync(hostile, frame, count: 300);
        await Deadline.UntilAsync(() => member.Buffers.Rented == 5 * 131_072, () => "the queue is full");

        // That the loop is slow is no fault of the sender.
        clock.Advance(TimeSpan.FromMinutes(2));
        Assert.False(sending.IsCompleted);
        Assert.InRange(member.Buffers.Peak, 0, 7 * 131_072);

        for (var number = 0; number < 300; number++)
        {
            Assert.Equal(Size, (await member.ReceiveAsync()).Length);
        }

        await sending;
        Assert.InRange(member.Buffers.Peak, 0, 7 * 131_072);
        Assert.Equal(0, member.Refused());
    }

    [Fact]
    public async Task One_address_has_a_limited_number_of_connections()
    {
        Needs.Addresses("127.0.0.2");
        await using var member = new TestStreams(new() { MaxIncomingPerAddress = 3 });
        var hostile = new List<RawStream>();

        for (var number = 0; number < 3; number++)
        {
            hostile.Add(await SpeakAsync(member, from: null));
        }

        for (var number = 0; number < 500; number++)
        {
            await RawStream.RefusedAsync(member.EndPoint);
        }

        await member.RefusedAsync("too_many_from_address", 500);
        Assert.Equal(3, member.Transport.OpenConnections);

        using var elsewhere = await RawStream.ConnectAsync(member.EndPoint, from: "127.0.0.2");
        await elsewhere.SendAsync([.. RawStream.Frame(1, 1)]);
        Assert.Equal([0], await member.ReceiveAsync("a frame of another address arrives"));

        // One that ends makes room.
        hostile.ForEach(connection => connection.Dispose());
        await member.OpenAsync(1);
        await AssertServesAsync(member);
    }

    [Fact]
    public async Task All_addresses_together_have_a_limited_number_of_connections()
    {
        Needs.Addresses("127.0.0.2", "127.0.0.3", "127.0.0.4");
        await using var member = new TestStreams(new() { MaxIncoming = 2 });
        using var one = await SpeakAsync(member, from: "127.0.0.2");
        var two = await SpeakAsync(member, from: "127.0.0.3");
        await RawStream.RefusedAsync(member.EndPoint, from: "127.0.0.4");
        await member.RefusedAsync("too_many_connections");
        two.Dispose();
        await member.OpenAsync(1);
        await AssertServesAsync(member);
    }

    [Theory]
    [InlineData(3, 16)]
    [InlineData(256, 3)]
    public async Task At_a_limit_the_oldest_silent_connection_is_evicted(int inAll, int perAddress)
    {
        await using var member = new TestStreams(
            new() { MaxIncoming = inAll, MaxIncomingPerAddress = perAddress }
        );
        using var proved = await SpeakAsync(member, from: null);
        using var oldest = await RawStream.ConnectAsync(member.EndPoint);
        using var silent = await RawStream.ConnectAsync(member.EndPoint);
        await member.OpenAsync(3);

        using var newcomer = await SpeakAsync(member, from: null);

        await oldest.ClosedAsync();
        Assert.Equal(3, member.Transport.OpenConnections);
    }

    [Fact]
    public async Task A_peer_that_is_killed_in_the_middle_of_a_frame_leaves_nothing()
    {
        await using var member = new TestStreams();
        var killed = await RawStream.ConnectAsync(member.EndPoint);
        await killed.SendAsync(RawStream.Frame(length: 100_000, bytes: 50_000));
        await Deadline.UntilAsync(() => member.Buffers.Rented >= 65_536, () => "half of the frame arrives");
        killed.Abort();
        await member.OpenAsync(0);
        Assert.Equal(0, member.Buffers.Rented);
        Assert.False(member.Transport.TryTake(out _));
        await AssertServesAsync(member);
    }

    /// <summary>They are gone before they are accepted, or soon after.</summary>
    [Fact]
    public async Task Connections_that_end_at_once_do_no_harm()
    {
        Needs.Addresses("127.0.0.2");
        const int Count = 500;
        await using var member = new TestStreams(
            new() { MaxIncoming = Count, MaxIncomingPerAddress = Count }
        );

        for (var number = 0; number < Count; number++)
        {
            var connection = await RawStream.ConnectAsync(member.EndPoint, from: "127.0.0.2");
            connection.Abort();
        }

        await AssertServesAsync(member);
        await member.OpenAsync(0);
    }

    private static async Task<RawStream> SpeakAsync(TestStreams member, string? from)
    {
        var connection = await RawStream.ConnectAsync(member.EndPoint, from);
        await connection.SendAsync(RawStream.Frame(1, 1));
        await member.ReceiveAsync();
        return connection;
    }

    private static async Task SendAllAsync(RawStream stream, byte[] frame, int count)
    {
        for (var number = 0; number < count; number++)
        {
            await stream.SendAsync(frame);
        }
    }

    private static async Task AssertServesAsync(TestStreams member)
    {
        await using var friend = new TestStreams();
        friend.Send(member, 1, 2, 3);
        Assert.Equal([1, 2, 3], await member.ReceiveAsync("the frame of a friend arrives"));
    }
}
