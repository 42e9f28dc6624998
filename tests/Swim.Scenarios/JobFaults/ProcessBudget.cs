namespace Swim.Scenarios.JobFaults;

/// <summary>Limits how many members run side by side.</summary>
internal sealed class ProcessBudget(int processes) : IDisposable
{
    private readonly SemaphoreSlim _free = new(processes);

    // Lets one cluster at a time acquire processes, because two clusters that each had a part of their processes could wait for each other forever.
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Does the work as soon as <paramref name="count"/> processes are free.</summary>
    public async Task RunAsync(int count, Func<Task> work)
    {
        await _turn.WaitAsync();

        for (var taken = 0; taken < count; taken++)
        {
            await _free.WaitAsync();
        }

        _turn.Release();

        try
        {
            await work();
        }
        finally
        {
            _free.Release(count);
        }
    }

    public void Dispose()
    {
        _free.Dispose();
        _turn.Dispose();
    }
}
