using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Swim.Partitioning.Tests.Support;

/// <summary>A job at one member, in virtual time, that tells when it begins and ends.</summary>
internal sealed class TestJob : IAsyncDisposable
{
    private readonly Channel<string> _told = Channel.CreateUnbounded<string>();
    private readonly CancellationTokenSource _stop = new();
    private readonly FailureLog _log = new();
    private readonly Task _running;

    public TestJob(FakeCluster cluster, int minimumMembers = 1, Func<CancellationToken, Task>? work = null)
    {
        var options = new ClusterJobOptions { SettleTime = Settle, MinimumMembers = minimumMembers };
        work ??= stop => Task.Delay(Timeout.Infinite, stop);
        var start = Clock.GetUtcNow();

        _running = new JobRunner(
            "test",
            async stop =>
            {
                Tell($"began at {(Clock.GetUtcNow() - start).TotalSeconds}");

                try
                {
                    await work(stop);
                }
                finally
                {
                    Tell(stop.IsCancellationRequested ? "cancelled" : "ended");
                }
            },
            options,
            Clock,
            _log
        ).RunAsync(cluster, _stop.Token);
    }

    public static TimeSpan Settle { get; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether a failure of the job was logged.</summary>
    public bool HasFailed => _log.HasFailure;

    public WaitingClock Clock { get; } = new();

    /// <summary>The next that the job tells: when it began, in seconds, or how it ended.</summary>
    public Task<string> NextAsync() =>
        _told.Reader.ReadAsync(Deadline.Token).AsTask().Within("the job tells something");

    /// <summary>Whether the job has told something that was not read.</summary>
    public bool HasTold => _told.Reader.TryPeek(out _);

    /// <summary>Waits until the members begin to settle, and lets some seconds pass.</summary>
    public async Task SettleAsync(int seconds = 10)
    {
        Assert.Equal(Settle, await Clock.WaitBegunAsync());
        Clock.Advance(TimeSpan.FromSeconds(seconds));
    }

    /// <summary>Stops it; what it told that no test has read.</summary>
    public async Task<List<string>> StopAsync()
    {
        await _stop.CancelAsync();
        await _running.Within("the job ends");
        _told.Writer.TryComplete();
        return await _told.Reader.ReadAllAsync(Deadline.Token).ToListAsync(Deadline.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
    }

    private void Tell(string what) => _told.Writer.TryWrite(what);

    private sealed class FailureLog : ILogger
    {
        public bool HasFailure { get; private set; }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) => HasFailure |= logLevel >= LogLevel.Error;
    }
}
