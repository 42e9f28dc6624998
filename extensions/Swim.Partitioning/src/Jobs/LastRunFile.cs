using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The file with the last run of a job. The job runs without it if it fails, which is logged once.</summary>
internal sealed class LastRunFile(string job, string path, ILogger logger)
{
    private RunMark? _saved;
    private bool _hasFailed;

    // Its path may be a slip, and the file one of keys.
    private bool _isOfOtherKind;

    /// <summary>The schedule in the second line, which earlier releases neither write nor read.</summary>
    public string? Schedule { get; private set; }

    public RunMark? Load()
    {
        if (File.Exists(path))
        {
            Try(Read);
        }

        return _saved;
    }

    public void Save(RunMark mark, string? schedule = null)
    {
        if ((mark != _saved || schedule != Schedule) && !_isOfOtherKind)
        {
            Try(() => Write(mark, schedule));
        }
    }

    private void Read()
    {
        try
        {
            var lines = Array.FindAll(
                TextFile.ReadLines(path, "runs", maxBytes: 4096),
                line => line.Length > 0
            );

            if (lines is [var text, ..])
            {
                _saved =
                    RunMark.Parse(text)
                    ?? throw new FormatException("It has no time of a run. Delete it, or name another file.");
                Schedule = lines.ElementAtOrDefault(1);
            }
        }
        catch (FormatException)
        {
            _isOfOtherKind = true;
            throw;
        }
    }

    private void Write(RunMark mark, string? schedule)
    {
        TextFile.Replace(path, schedule is null ? [$"{mark}"] : [$"{mark}", schedule]);
        (_saved, Schedule, _hasFailed) = (mark, schedule, false);
    }

    private void Try(Action use)
    {
        try
        {
            use();
        }
        catch (Exception exception) when (exception is FormatException || TextFile.IsFault(exception))
        {
            if (!_hasFailed)
            {
                JobLog.FileFailed(logger, job, path, exception.Message);
            }

            _hasFailed = true;
        }
    }
}
