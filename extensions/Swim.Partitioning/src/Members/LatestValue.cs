using Swim.Host;

namespace Swim.Partitioning;

/// <summary>A value that one writer replaces, and any number of readers wait for. A slow reader skips values.</summary>
internal sealed class LatestValue<T>(T first)
{
    private Version _version = new(first);

    /// <summary>The value, and a task that ends when there is a later one.</summary>
    public (T Value, Task Replaced) Read()
    {
        var version = Volatile.Read(ref _version);
        return (version.Value, version.Replaced.Task);
    }

    public T Value => Volatile.Read(ref _version).Value;

    public void Replace(T value)
    {
        var before = _version;
        Volatile.Write(ref _version, new Version(value));
        Pool.Complete(before.Replaced);
    }

    private sealed class Version(T value)
    {
        public T Value => value;

        public TaskCompletionSource Replaced { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
