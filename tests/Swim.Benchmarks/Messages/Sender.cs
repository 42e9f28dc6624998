using System.Collections.Concurrent;
using System.Diagnostics;

namespace Swim.Benchmarks.Messages;

/// <summary>Sends one load from member 0. Calls go to the other members in turn, and each reply is checked against its call.</summary>
internal sealed class Sender(ICarrier carrier, int members, Load load)
{
    private const int CallsInFlight = 256;

    private readonly ConcurrentQueue<double> _delays = [];
    private long _sent;
    private long _faults;
    private volatile bool _isOver;

    public long Sent => Volatile.Read(ref _sent);

    public async Task<Tally> RunAsync()
    {
        var began = Stopwatch.GetTimestamp();
        var duration = TimeSpan.FromSeconds(load.Seconds);

        // A thread of its own keeps the time, because timers wait for the thread pool, which the load fills.
        var clock = OnOwnThread(() =>
        {
            Thread.Sleep(duration);
            _isOver = true;
            return Task.CompletedTask;
        });
        var sending =
            load.PerSecond is { } rate ? OnOwnThread(() => SendAtRate(rate))
            : load.GoesToAll ? OnOwnThread(PublishFlatOut)
            : Task.WhenAll(Enumerable.Range(0, CallsInFlight).Select(_ => Task.Run(CallFlatOutAsync)));

        await Task.WhenAll(clock, sending).WaitAsync(duration + Receiver.Patience);
        return new Tally(_sent, _faults, began, Stopwatch.GetTimestamp(), [.. _delays]);
    }

    private static Task OnOwnThread(Func<Task> work) =>
        Task.Factory.StartNew(work, default, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();

    /// <summary>Sends at a fixed rate without waiting for replies, so that a slow reply delays no later call.</summary>
    private Task SendAtRate(int perSecond)
    {
        var began = Stopwatch.GetTimestamp();
        var calls = new List<Task>();

        while (!_isOver)
        {
            if (_sent > Stopwatch.GetElapsedTime(began).TotalSeconds * perSecond)
            {
                Thread.Sleep(1);
            }
            else if (load.GoesToAll)
            {
                Publish();
            }
            else
            {
                calls.Add(CallAsync(new byte[load.Bytes]).AsTask());
            }
        }

        return Task.WhenAll(calls);
    }

    private Task PublishFlatOut()
    {
        while (!_isOver)
        {
            Publish();
        }

        return Task.CompletedTask;
    }

    private void Publish()
    {
        var accepted = carrier.PublishAsync(_sent++, load.Bytes);

        if (!accepted.IsCompletedSuccessfully)
        {
            accepted.AsTask().GetAwaiter().GetResult();
        }
    }

    private async Task CallFlatOutAsync()
    {
        var payload = new byte[load.Bytes];

        while (!_isOver)
        {
            await CallAsync(payload);
        }
    }

    private async ValueTask CallAsync(byte[] payload)
    {
        var number = Interlocked.Increment(ref _sent);
        var member = 1 + (int)(number % (members - 1));
        var reply = await carrier.CallAsync(member, Payload.Fill(payload, number));

        if (!Payload.Is(reply.Span, number, load.Bytes))
        {
            Interlocked.Increment(ref _faults);
        }
        else if (load.PerSecond is not null)
        {
            _delays.Enqueue(Payload.AgeInMilliseconds(reply.Span));
        }
    }
}
