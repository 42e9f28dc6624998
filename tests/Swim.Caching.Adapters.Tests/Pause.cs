namespace Swim.Caching.Adapters.Tests;

/// <summary>Holds up work at one point, until the test lets it continue.</summary>
internal sealed class Pause
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task ReachedAsync() => _reached.Task.Within("the work reaches the pause");

    public void End() => _ended.TrySetResult();

    public async Task<T> HoldAsync<T>(T result)
    {
        _reached.TrySetResult();
        await _ended.Task.WaitAsync(Deadline.Longest);
        return result;
    }
}
