using System.Collections.Concurrent;
using System.Globalization;

namespace Swim.Scenarios.LockFaults;

/// <summary>A process of the sample, and what it has printed. Times are seconds by the true clock, which the database has too.</summary>
internal sealed class Instance : ChildProcess
{
    public const string Writing = "Writing the invoices for ";

    private const string Faketime = "/usr/bin/faketime";

    private static readonly string Sample = BuiltProgram.PathOf("samples/DatabaseLock", "DatabaseLock");

    private double _crashedAt = double.MaxValue;
    private (double From, double To) _pause = (double.MaxValue, double.MaxValue);

    private Instance(string[] command)
        : base(command, Tool.Deadline, Path.GetDirectoryName(Sample)) => Follow(Record, Record);

    public static double Now => (DateTime.UtcNow - DateTime.UnixEpoch).TotalSeconds;

    public ConcurrentQueue<(double At, string Text)> Lines { get; } = [];

    /// <summary>Whether this instance has run the job for a time that is many hours from the true time.</summary>
    public bool HasInvoicedAnotherDay =>
        Lines
            .Where(line => line.Text.StartsWith(Writing, StringComparison.Ordinal))
            .Select(line => DateTimeOffset.Parse(line.Text[Writing.Length..], CultureInfo.InvariantCulture))
            .Any(time => (time - DateTimeOffset.UtcNow).Duration() > TimeSpan.FromHours(12));

    public static void RequirePrograms()
    {
        var missing =
            !PostgresServer.IsInstalled ? PostgresServer.Missing
            : !File.Exists(Faketime) ? "Install faketime."
            : !File.Exists(Sample) ? "Run `dotnet build samples/DatabaseLock` first."
            : null;

        if (missing is not null)
        {
            throw new CannotRunException(missing);
        }
    }

    /// <param name="machine">The words that run a command on its machine.</param>
    /// <param name="clockOffset">The error of its time of day, in the form of faketime; null for none.</param>
    public static Instance Start(string[] machine, string? clockOffset, string[] settings)
    {
        // With its workaround for monotonic clocks, faketime ends each timed wait of the runtime at once.
        string[] clock = clockOffset is null
            ? []
            :
            [
                "env",
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                Faketime,
                "-m",
                "--exclude-monotonic",
                "-f",
                clockOffset,
            ];

        // Dozens of instances share the machine, and the server's collector would give each several heaps.
        return new([.. machine, .. clock, "env", "DOTNET_gcServer=0", "dotnet", Sample, .. settings]);
    }

    public int Count(string words) =>
        Lines.Count(line => line.Text.Contains(words, StringComparison.Ordinal));

    public Task StartedAsync() =>
        Cluster.UntilAsync(() => Count("Application started") > 0, $"{this} starts");

    public Task CrashAsync()
    {
        _crashedAt = Now;

        // A search for children takes so long that two processes would not crash at the same moment.
        return KillAsync(withChildren: false);
    }

    /// <summary>Pauses the process until the task completes.</summary>
    public async Task PauseAsync(Task until)
    {
        await SignalAsync("STOP");
        _pause.From = Now;
        await until;
        _pause.To = Now;
        await SignalAsync("CONT");
    }

    /// <summary>The periods in which this instance has worked as the holder of a lock. A paused process does not work.</summary>
    public IEnumerable<(double From, double To)> TimesWith(string name, double end)
    {
        const string Got = "Got the token ";

        foreach (var (from, text) in Lines)
        {
            if (
                text.StartsWith(Got, StringComparison.Ordinal)
                && text.EndsWith($" {name}", StringComparison.Ordinal)
            )
            {
                var done = $"Done with the token {text[Got.Length..]}";
                var ends = Lines.Where(line => line.Text == done).Select(line => line.At);
                var to = ends.Append(_crashedAt).Append(end).Min();
                yield return (from, Math.Min(to, _pause.From));
                yield return (Math.Max(from, _pause.To), to);
            }
        }
    }

    private void Record(string line) => Lines.Enqueue((Now, line));
}
