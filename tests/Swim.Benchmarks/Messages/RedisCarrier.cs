using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using StackExchange.Redis;
using Swim.TestKit;

namespace Swim.Benchmarks.Messages;

/// <summary>
/// Redis pub/sub through one multiplexer. Every publish is pipelined and waits for no answer. A call is a publish to the channel of one
/// member, which publishes the reply to the channel of the caller. Member 0 owns the server, so that both end when their input closes.
/// </summary>
internal sealed class RedisCarrier : ICarrier
{
    // The publisher stays within this many bytes of the slowest subscriber. From twice as many on, the server may drop a subscriber.
    private const int WindowBytes = 4 << 20;

    private static readonly RedisChannel Topic = RedisChannel.Literal("news");
    private static readonly RedisChannel Replies = RedisChannel.Literal("replies");

    private readonly RedisServer? _server;
    private readonly ConnectionMultiplexer _connection;
    private readonly ISubscriber _redis;
    private readonly ProgressBoard _board;
    private readonly RedisChannel[] _echoes;
    private readonly ConcurrentDictionary<long, TaskCompletionSource<ReadOnlyMemory<byte>>> _calls = [];

    // The client may read a payload after the publish has returned, so each message of the window has its own array.
    private byte[][] _window =
    [
        [],
    ];
    private long _published;
    private long _readByAll;

    private RedisCarrier(Setup setup, RedisServer? server, int port)
    {
        _server = server;
        Address = $"{port}";
        _connection = ConnectionMultiplexer.Connect($"127.0.0.1:{port}");
        _redis = _connection.GetSubscriber();
        _board = new ProgressBoard(port, setup);
        _echoes = [.. Enumerable.Range(0, setup.Members).Select(one => RedisChannel.Literal($"echo{one}"))];
    }

    public string Address { get; }

    public static async Task<ICarrier> StartAsync(Setup setup, Receiver receiver)
    {
        var server = setup.Index == 0 ? await RedisServer.StartAsync() : null;

        try
        {
            var port = server?.Port ?? int.Parse(setup.FirstAddress!, CultureInfo.InvariantCulture);
            var carrier = new RedisCarrier(setup, server, port);
            await carrier.SubscribeAsync(setup.Index, receiver);
            return carrier;
        }
        catch
        {
            server?.Dispose();
            throw;
        }
    }

    // Returns at once, because the server has confirmed each subscription before the subscribing member answers for the first time.
    public Task WaitUntilReadyAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ValueTask PublishAsync(long number, int bytes)
    {
        if (_window[0].Length != bytes)
        {
            _window = [.. Enumerable.Range(0, Math.Max(2, WindowBytes / bytes)).Select(_ => new byte[bytes])];
        }

        if (_published - _readByAll >= _window.Length)
        {
            WaitForSubscribers();
        }

        var payload = Payload.Fill(_window[_published++ % _window.Length], number);
        _redis.Publish(Topic, payload, CommandFlags.FireAndForget);
        return default;
    }

    public Task<ReadOnlyMemory<byte>> CallAsync(int member, byte[] payload)
    {
        // The caller continues in the thread that reads the reply, which saves Redis a change of threads.
        var reply = _calls[Payload.NumberOf(payload)] = new TaskCompletionSource<ReadOnlyMemory<byte>>();
        _redis.Publish(_echoes[member], payload, CommandFlags.FireAndForget);
        return reply.Task;
    }

    public async ValueTask DisposeAsync()
    {
        _server?.Dispose();
        await _connection.CloseAsync(allowCommandsToComplete: false);
        _board.Dispose();
    }

    /// <summary>Subscribes with queues, because the client's other form of subscription does not keep the order.</summary>
    private async Task SubscribeAsync(int member, Receiver receiver)
    {
        if (member == 0)
        {
            (await _redis.SubscribeAsync(Replies)).OnMessage(reply => EndCall(reply.Message));
            return;
        }

        var read = 0L;
        (await _redis.SubscribeAsync(Topic)).OnMessage(published =>
        {
            receiver.Take(((ReadOnlyMemory<byte>)published.Message).Span);
            _board.Write(member, ++read);
        });
        (await _redis.SubscribeAsync(_echoes[member])).OnMessage(call =>
        {
            _redis.Publish(Replies, call.Message, CommandFlags.FireAndForget);
        });
    }

    private void EndCall(ReadOnlyMemory<byte> reply)
    {
        if (_calls.TryRemove(Payload.NumberOf(reply.Span), out var call))
        {
            call.SetResult(reply);
        }
    }

    private void WaitForSubscribers()
    {
        var began = Stopwatch.GetTimestamp();

        for (
            _readByAll = _board.Slowest;
            _published - _readByAll >= _window.Length;
            _readByAll = _board.Slowest
        )
        {
            if (Stopwatch.GetElapsedTime(began) > Receiver.Patience)
            {
                throw new BenchmarkException(
                    "A subscriber of Redis has stopped reading, or has lost messages."
                );
            }

            Thread.Sleep(1);
        }
    }
}
