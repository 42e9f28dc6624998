namespace Swim.Host;

/// <summary>Shares the result of some work among all callers while it runs and for a second afterwards, which bounds how often it runs.</summary>
internal sealed class RecentResult<T>(Func<Task<T>> work)
{
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Task<T>? _result;
    private long _endedAt;

    public Task<T> GetAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            // This uses the system clock, because the clock of a test may stand still while its pages are viewed.
            if (
                _result is null
                || (_result.IsCompleted && TimeProvider.System.GetElapsedTime(_endedAt) >= KeptFor)
            )
            {
                _result = Pool.Run(RunAsync);
            }

            return _result.WaitAsync(cancellationToken);
        }
    }

    private async Task<T> RunAsync()
    {
        try
        {
            return await work().ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _endedAt, TimeProvider.System.GetTimestamp());
        }
    }
}
