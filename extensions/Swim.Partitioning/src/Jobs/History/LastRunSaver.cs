using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The content of a last-run file.</summary>
internal readonly record struct SavedRun(RunMark? Run, AppliedSchedule? Schedule);

/// <summary>Keeps the last run of a job for the next process. Its methods may block, and do not throw.</summary>
internal interface ILastRunFile
{
    SavedRun Load();

    /// <summary>Saves the last run. Returns false if the caller should try again.</summary>
    bool TrySave(RunMark lastRun, AppliedSchedule? schedule);
}

/// <summary>Uses a last-run file in background operations, one at a time, so that a slow disk does not hold up the job.</summary>
/// <param name="effects">The driver of the job.</param>
/// <param name="file">The file; null for none.</param>
/// <param name="becameIdle">Is called after each background operation has ended.</param>
internal sealed class LastRunSaver(IExtensionEffects effects, ILastRunFile? file, Action becameIdle)
{
    private SavedRun _saved;
    private SavedRun? _next;

    public bool IsBusy { get; private set; }

    public void Load(Action<SavedRun> loaded)
    {
        if (file is null)
        {
            loaded(default);
            return;
        }

        Begin(file.Load, () => loaded(_saved));
    }

    /// <summary>Saves the last run in the background. Of the runs that arrive during a write, only the last is written.</summary>
    public void Save(RunMark lastRun, AppliedSchedule? schedule)
    {
        var wanted = new SavedRun(lastRun, schedule);
        _next = IsBusy ? wanted : null;

        if (file is not null && !IsBusy && wanted != _saved)
        {
            var before = _saved;
            Begin(() => file.TrySave(lastRun, schedule) ? wanted : before, SaveNext);
        }
    }

    private void SaveNext()
    {
        if (_next is ({ } lastRun, var schedule))
        {
            Save(lastRun, schedule);
        }
    }

    private void Begin(Func<SavedRun> use, Action ended)
    {
        var content = _saved;
        IsBusy = true;
        effects.Begin(() => Task.FromResult(content = use()), Ended);

        void Ended(Exception? failure)
        {
            _saved = content;
            IsBusy = false;
            ended();
            becameIdle();
        }
    }
}
