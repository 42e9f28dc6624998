using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The file with the last run of a job. If the file cannot be read or written, that is logged once and the job runs without the file.</summary>
internal sealed class LastRunFile(string job, string path, ILogger logger) : ILastRunFile
{
    private bool _hasFailed;

    // Whether the file has other content. Such a file is never overwritten, because the path may be a mistake and name a file of keys, for example.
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

    /// <summary>Writes the last run to the file. The schedule goes into the second line.</summary>
    public bool TrySave(RunMark lastRun, AppliedSchedule? schedule) =>
        _isOfOtherKind
        || Try(() =>
            TextFile.Replace(path, schedule is null ? [$"{lastRun}"] : [$"{lastRun}", $"{schedule}"])
        );

    private SavedRun Read()
    {
        try
        {
            var lines = Array.FindAll(TextFile.ReadLines(path, "runs", maxBytes: 4096), line =>
                line.Length > 0
            );

            if (lines is not [var text, ..])
            {
                return default;
            }

            var run = RunMark.Parse(text)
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
