using System.Collections.Concurrent;
using System.Text.Json;
using Swim.TestKit;

namespace Swim.Benchmarks.Schedulers;

internal enum NoteKind
{
    Started,
    Began,
    Ended,
}

/// <summary>A line that a <see cref="SchedulerProgram"/> prints. Its subject is the address of the process, or the id of a run.</summary>
internal sealed record Note(NoteKind Kind, string Subject, DateTimeOffset At);

/// <summary>The benchmark's end of a <see cref="SchedulerProgram"/>.</summary>
internal sealed class SchedulerProcess : ChildProcess
{
    private readonly ConcurrentQueue<Note> _notes = new();
    private DateTimeOffset? _exitedAt;

    public SchedulerProcess()
        : base(
            ["dotnet", typeof(CommandLoop).Assembly.Location, SchedulersMode.Name, CommandLoop.Option],
            Deadline.Longest
        )
    {
        Follow(line => _notes.Enqueue(JsonSerializer.Deserialize<Note>(line)!), Console.Error.WriteLine);
        _ = Following.ContinueWith(_ => _exitedAt = DateTimeOffset.UtcNow, TaskScheduler.Default);
    }

    /// <summary>The address of the process. It is null until the host has started, and empty for the schedulers that have no address.</summary>
    public string? Address => _notes.FirstOrDefault(note => note.Kind == NoteKind.Started)?.Subject;

    /// <summary>The runs of this process. A run that has not reported its end has ended with the process, or is still in progress.</summary>
    public IEnumerable<Run> Runs =>
        from note in _notes
        where note.Kind != NoteKind.Started
        group note.At by note.Subject into times
        select new Run(times.First(), times.Count() > 1 ? times.Last() : _exitedAt);
}
