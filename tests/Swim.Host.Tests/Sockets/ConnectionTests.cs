namespace Swim.Host.Tests;

/// <summary>R16.3: frames and the limits of time, without a socket.</summary>
public sealed class ConnectionTests
{
    private readonly CountingPool _buffers = new();

    [Fact]
    [Trait("Tier", "Slow")]
    public void Frames_arrive_whole_and_in_order_in_whatever_pieces_they_travel()
    {
        int[] sizes = [1, 2, 30, 4095, 4096, 4097, 9000, StreamSettings.MaxFrameSize];
        var (random, sender, receiver) = (new Random(1), Open(), Open());

        for (var round = 0; round < 100; round++)
        {
            var sent = random.GetItems(sizes, 3).Select(size => new byte[size]).ToList();
            sent.ForEach(random.NextBytes);
            Assert.All(sent, frame => Assert.True(sender.TryQueue(default, frame, default)));
            List<byte[]> arrived = [];

            while (sender.Unwritten is { IsEmpty: false } rest)
            {
                var count = Math.Min(rest.Length, random.Next(1, 2 << random.Next(14)));
                arrived.AddRange(Read(receiver, rest[..count], default));
                sender.Wrote(count, default);
            }

            Assert.Equal(sent.Select(Convert.ToHexString), arrived.Select(Convert.ToHexString));
        }

        Assert.Equal((0, 0, 0), (sender.QueuedBytes, _buffers.Rented, _buffers.Faults));
    }

    [Fact]
    public void Memory_grows_with_the_bytes_that_arrived_and_what_waits_has_a_bound()
    {
        var connection = Open();
        Read(connection, RawStream.Frame(StreamSettings.MaxFrameSize, bytes: 5000), default);
        Assert.Equal(8192, _buffers.Rented);
        Assert.Equal(
            10,
            Enumerable.Range(0, 20).Count(_ => connection.TryQueue(default, new byte[100_000], default))
        );
        Assert.Single(connection.Release());
        Assert.Equal(0, _buffers.Rented);
    }

    /// <summary>A story has a second and what happens in it: a byte or a frame arrives, one is taken, queued or written.</summary>
    [Theory]
    [InlineData(true, "", 30, "Silent")]
    [InlineData(false, "", 20, "")]
    [InlineData(true, "5 frame, 5 take", 35, "")]
    [InlineData(true, "5 frame, 100 take", 130, "")]
    [InlineData(true, "29 byte, 35 byte", 39, "SlowFrame")]
    [InlineData(false, "19 queue, 25 queue", 29, "SlowReader")]
    [InlineData(false, "1 queue, 2 queue, 9 write", 19, "SlowReader")]
    [InlineData(false, "19 queue, 25 write", 45, "")]
    public void A_connection_is_closed_on_time_and_never_as_idle_while_it_is_busy(
        bool isIncoming,
        string story,
        int closedAt,
        string refusal
    )
    {
        var (connection, steps, second) = (Open(isIncoming), story.Split(", "), 0);

        while (!connection.IsClosed && second < 1000)
        {
            var now = TimeSpan.FromSeconds(++second);
            Play("byte", () => Read(connection, [0], now));
            Play("frame", () => Read(connection, RawStream.Frame(1, 1), now));
            Play("take", () => connection.Taken(now));
            Play("queue", () => connection.TryQueue(default, [1], now));
            Play("write", () => connection.Wrote(connection.Unwritten.Length, now));
            connection.CheckDeadlines(now);
        }

        Assert.Equal((closedAt, refusal), (second, $"{connection.Refusal}"));

        void Play(string word, Action action) =>
            (steps.Contains($"{second} {word}") ? action : null)?.Invoke();
    }

    private StreamConnection Open(bool isIncoming = true) =>
        new(new() { Buffers = _buffers }, isIncoming, default);

    private static List<byte[]> Read(StreamConnection connection, ReadOnlySpan<byte> bytes, TimeSpan now)
    {
        List<byte[]> frames = [];

        for (int count; !bytes.IsEmpty; bytes = bytes[count..])
        {
            Assert.False(connection.IsClosed);
            bytes[..(count = Math.Min(bytes.Length, connection.Room.Length))].CopyTo(connection.Room);

            if (connection.Read(count, now) is { } frame)
            {
                frames.Add(frame.Data.ToArray());
                frame.Return();
            }
        }

        return frames;
    }
}
