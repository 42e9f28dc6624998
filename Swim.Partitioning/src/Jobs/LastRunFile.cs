using Microsoft.Extensions.Logging;

namespace Swim.Partitioning;

/// <summary>The file with the last run of a job. The job runs without it if it fails, which is logged once.</summary>
internal sealed class LastRunFile(string job, string path, ILogger logger)
{
    private RunMark? _saved;
    private bool _hasFailed;

    public RunMark? Load()
    {
        if (File.Exists(path))
        {
            Try(() =>
                _saved =
                    RunMark.Parse(File.ReadLines(path).FirstOrDefault())
                    ?? throw new IOException("It has no time, and will be replaced.")
            );
        }

        return _saved;
    }

    public void Save(RunMark mark)
    {
        if (mark != _saved)
        {
            Try(() => Write(mark));
        }
    }

    private void Write(RunMark mark)
    {
        // Members on one machine may share the file.
        var temporary = $"{path}.{Environment.ProcessId}.tmp";
        File.WriteAllText(temporary, $"{mark}\n");
        File.Move(temporary, path, overwrite: true);
        (_saved, _hasFailed) = (mark, false);
    }

    private void Try(Action use)
    {
        try
        {
            use();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (!_hasFailed)
            {
                JobLog.FileFailed(logger, job, path, exception.Message);
            }

            _hasFailed = true;
        }
    }
}
