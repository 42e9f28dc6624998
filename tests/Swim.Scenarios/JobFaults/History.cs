using System.Diagnostics;
using System.Globalization;

namespace Swim.Scenarios.JobFaults;

internal enum EntryKind
{
    Began,
    CancellationSeen,
    Cancelled,
    Succeeded,
    Killed,

    /// <summary>The process was paused for longer than a lease lasts.</summary>
    Paused,
    Resumed,
}

/// <summary>A line of the history. The signals have no job.</summary>
/// <param name="Time">Seconds of the machine's monotonic clock, which all processes share.</param>
/// <param name="Member">The name of the process.</param>
/// <param name="What">What happened.</param>
/// <param name="Job">The name of the job.</param>
/// <param name="Number">The run's <c>HolderNumber</c>.</param>
/// <param name="ScheduledAt">The run's <c>ScheduledAt</c> in Unix seconds, or 0.</param>
/// <param name="Attempt">The run's <c>Attempt</c>.</param>
internal sealed record Entry(
    double Time,
    string Member,
    EntryKind What,
    string Job = "-",
    long Number = 0,
    long ScheduledAt = 0,
    int Attempt = 0
)
{
    public static double Now => (double)Stopwatch.GetTimestamp() / Stopwatch.Frequency;

    public static Entry Parse(string line)
    {
        var words = line.Split(' ');
        var culture = CultureInfo.InvariantCulture;

        return new Entry(
            double.Parse(words[0], culture),
            words[1],
            Enum.Parse<EntryKind>(words[2]),
            words[3],
            long.Parse(words[4], culture),
            long.Parse(words[5], culture),
            int.Parse(words[6], culture)
        );
    }

    public override string ToString() => $"{Time:F6} {Member} {What} {Job} {Number} {ScheduledAt} {Attempt}";
}

/// <summary>A run, with its end if it has one, and the long pause that fell into it.</summary>
internal sealed record Run(Entry Begin, Entry? End, Entry? Pause)
{
    /// <summary>When the run ceased to work under its lease; infinite while the run is under way.</summary>
    public double Until => (Pause ?? End)?.Time ?? double.PositiveInfinity;

    public bool IsUnderWay => double.IsInfinity(Until);
}

/// <summary>What the processes of a cluster did. Its file also has their logs, and the faults.</summary>
internal sealed class History(string path) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private readonly StreamWriter _file = new(path) { AutoFlush = true };

    public string Path => path;

    public Entry[] Entries
    {
        get
        {
            lock (_lock)
            {
                return [.. _entries.OrderBy(entry => entry.Time)];
            }
        }
    }

    public void Add(Entry entry)
    {
        lock (_lock)
        {
            _entries.Add(entry);
            _file.WriteLine(entry);
        }
    }

    public void Note(string text)
    {
        lock (_lock)
        {
            _file.WriteLine($"{Entry.Now:F6} # {text}");
        }
    }

    /// <summary>The runs of a job, in the order in which they began.</summary>
    public Run[] RunsOf(string job)
    {
        var runs = new List<Run>();

        foreach (var entry in Entries)
        {
            if (entry.What == EntryKind.Began && entry.Job == job)
            {
                runs.Add(new Run(entry, null, null));
                continue;
            }

            var open = runs.FindLastIndex(run => run.End is null && run.Begin.Member == entry.Member);

            if (open >= 0)
            {
                runs[open] = entry.What switch
                {
                    EntryKind.Paused => runs[open] with { Pause = entry },
                    EntryKind.Killed => runs[open] with { End = entry },
                    EntryKind.Cancelled or EntryKind.Succeeded when entry.Job == job => runs[open] with
                    {
                        End = entry,
                    },
                    _ => runs[open],
                };
            }
        }

        return [.. runs];
    }

    public void Dispose() => _file.Dispose();
}
