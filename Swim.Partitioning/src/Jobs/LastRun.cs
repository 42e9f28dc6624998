using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// The last run of a job, as a state of the cluster and in a file. Of two states the later write stands, which after a partition or
/// a restart may be the earlier run. So each member keeps the latest that it saw, and says it again.
/// </summary>
internal sealed class LastRun(
    ISwimCluster cluster,
    string job,
    string? file,
    TimeProvider clock,
    ILogger logger
)
{
    // A run that is further ahead was timed by a wrong clock, and would hold the job up until then.
    private static readonly TimeSpan MaxSkew = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private RunMark? _known;
    private RunMark? _saved;
    private bool _isLoaded;
    private bool _hasFileFailed;

    /// <summary>Brings the cluster and the file up to the latest mark that either has, or this one. Returns that mark.</summary>
    public async Task<RunMark?> MergeAsync(RunMark? own = null)
    {
        var shared = RunMark.Parse(cluster.GetStateText(RunMark.KeyOf(job)));
        RunMark? latest;

        lock (_lock)
        {
            UseFile(Load);
            latest = _known = new[] { shared, _known, _saved, own }
                .Where(mark => mark?.Time <= clock.GetUtcNow() + MaxSkew)
                .MaxBy(mark => (mark!.HasRun, mark.Time));
            UseFile(Save);
        }

        // A mark that is too far ahead gives way to a run only: it may be our clock that is wrong.
        if (
            latest is not null
            && latest != shared
            && (own is not null || shared is not { HasRun: true } || latest.Time > shared.Time)
        )
        {
            try
            {
                await cluster.SetStateAsync(RunMark.KeyOf(job), latest.ToString()).ConfigureAwait(false);
            }
            catch (Exception exception) when (exception is SwimException or ObjectDisposedException)
            {
                // Each later call tries again.
                if (own is not null)
                {
                    JobLog.NotShared(logger, job, exception.Message);
                }
            }
        }

        return latest;
    }

    private void Load(string path)
    {
        if (!_isLoaded)
        {
            _isLoaded = true;
            _saved = File.Exists(path)
                ? RunMark.Parse(File.ReadLines(path).FirstOrDefault())
                    ?? throw new IOException("It has no time, and will be replaced.")
                : null;
        }
    }

    private void Save(string path)
    {
        if (_known is not null && _known != _saved)
        {
            // Members on one machine may share the file.
            var temporary = $"{path}.{Environment.ProcessId}.tmp";
            File.WriteAllText(temporary, $"{_known}\n");
            File.Move(temporary, path, overwrite: true);
            (_saved, _hasFileFailed) = (_known, false);
        }
    }

    private void UseFile(Action<string> use)
    {
        try
        {
            if (file is not null)
            {
                use(file);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (!_hasFileFailed)
            {
                JobLog.FileFailed(logger, job, file!, exception.Message);
            }

            _hasFileFailed = true;
        }
    }
}
