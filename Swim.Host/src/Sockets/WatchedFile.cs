namespace Swim.Host;

/// <summary>
/// Tells when the content of a file may have changed. It polls, which also works on network drives, and for files that are replaced by
/// renaming or, in a mounted ConfigMap or secret, by a link.
/// </summary>
internal sealed class WatchedFile : IDisposable
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly string _path;
    private readonly Action _changed;
    private readonly Timer _poll;
    private (string Target, DateTime WrittenAt, long Length) _stamp;

    /// <param name="path">The full path of the file, which need not exist.</param>
    /// <param name="changed">Called on any thread.</param>
    public WatchedFile(string path, Action changed)
    {
        (_path, _changed) = (path, changed);
        _stamp = ReadStamp();

        // The timer must not keep the execution context of the caller.
        using var flow = ExecutionContext.SuppressFlow();
        _poll = new Timer(_ => Look(), null, PollPeriod, PollPeriod);
    }

    public void Dispose() => _poll.Dispose();

    /// <summary>Reports a change if the file differs from the last look. Tests call this instead of waiting for a poll.</summary>
    internal void Look()
    {
        var stamp = ReadStamp();

        lock (_lock)
        {
            if (stamp == _stamp)
            {
                return;
            }

            _stamp = stamp;
        }

        _changed();
    }

    private (string Target, DateTime WrittenAt, long Length) ReadStamp()
    {
        try
        {
            var target = new FileInfo(TextFile.Target(_path));
            return target.Exists ? (target.FullName, target.LastWriteTimeUtc, target.Length) : default;
        }
        catch (Exception exception) when (TextFile.IsFault(exception))
        {
            // It is being replaced. Another change follows.
            return default;
        }
    }
}
