namespace Swim.TestKit;

/// <summary>Members that are processes, each in a numbered place. Disposing kills every process that it has ever had.</summary>
public class ProcessCluster<TProcess> : IAsyncDisposable
    where TProcess : ChildProcess
{
    private readonly SortedDictionary<int, TProcess> _places = [];
    private readonly List<TProcess> _started = [];

    /// <summary>The latest process in each place.</summary>
    public IReadOnlyDictionary<int, TProcess> Places => _places;

    /// <summary>The processes of <see cref="Places"/>, in their order.</summary>
    public IReadOnlyList<TProcess> Members => [.. _places.Values];

    /// <summary>All processes in the order of their starts, also those that were replaced or removed.</summary>
    public IReadOnlyList<TProcess> Started => _started;

    public TProcess this[int place] => _places[place];

    public virtual async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_started.Select(process => process.DisposeAsync().AsTask()));
        GC.SuppressFinalize(this);
    }

    /// <summary>Takes over a process, and puts it in a place, which by default is a new one.</summary>
    protected TProcess Add(TProcess process, int? place = null)
    {
        _places[place ?? _started.Count] = process;
        _started.Add(process);
        return process;
    }

    /// <summary>Empties a place. It does not end the process.</summary>
    protected void Remove(int place) => _places.Remove(place);
}
