using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The file with the last run of a job. The job runs without it if it fails, which is logged once.</summary>
internal sealed class LastRunFile(string job, string path, ILogger logger) : ILastRunFile
{
    private bool _hasFailed;

    // Its path may be a slip, and the file one of keys.
    private bool _isOfOtherKind;

    public SavedRun Load()
    {
        SavedRun saved = default;

        if (File.Exists(path))
        {
            Try(() => saved = Read());
        }

        return saved;
    }

    /// <summary>The schedule is in the second line, which earlier releases neither write nor read.</summary>
    public bool TrySave(RunMark lastRun, AppliedSchedule? schedule) =>
        _isOfOtherKind
        || Try(() =>
            TextFile.Replace(path, schedule is null ? [$"{lastRun}"] : [$"{lastRun}", $"{schedule}"])
        );

    private SavedRun Read()
    {
        try
        {
            var lines = Array.FindAll(
                TextFile.ReadLines(path, "runs", maxBytes: 4096),
                line => line.Length > 0
            );

            if (lines is not [var text, ..])
            {
                return default;
            }

            var run =
                RunMark.Parse(text)
                ?? throw new FormatException("It has no time of a run. Delete it, or name another file.");
            return new SavedRun(run, AppliedSchedule.Parse(lines.ElementAtOrDefault(1)));
        }
        catch (FormatException)
        {
            _isOfOtherKind = true;
            throw;
        }
    }

    private bool Try(Action use)
    {
        try
        {
            use();
            _hasFailed = false;
        }
        catch (Exception exception) when (exception is FormatException || TextFile.IsFault(exception))
        {
            if (!_hasFailed)
            {
                JobLog.FileFailed(logger, job, path, exception.Message);
            }

            _hasFailed = true;
        }

        return !_hasFailed;
    }
}
