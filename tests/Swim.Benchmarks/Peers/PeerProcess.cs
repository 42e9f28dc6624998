using System.Diagnostics;
using System.Globalization;
using Swim.TestKit;

namespace Swim.Benchmarks.Peers;

/// <summary>A process of the program Swim.Peers, with the view of its cluster that it has printed last.</summary>
internal sealed class PeerProcess : ChildProcess
{
    public const string Project = "tests/Swim.Peers";

    private volatile int[] _view = [0, 0];

    public PeerProcess(string system, int port, int seedPort)
        : base(
            ["dotnet", Program, system, $"{port}", $"{seedPort}"],
            Deadline.Longest,
            Path.GetDirectoryName(Program)
        ) => Follow(Read, Console.Error.WriteLine);

    /// <summary>The members that it lists, including itself.</summary>
    public int Listed => _view[0];

    /// <summary>The listed members that it does not doubt.</summary>
    public int Trusted => _view[1];

    private static string Program => BuiltProgram.PathOf(Project, "Swim.Peers");

    public (TimeSpan ProcessorTime, long ResidentBytes) ReadUsage()
    {
        using var process = Process.GetProcessById(Id);
        return (process.TotalProcessorTime, process.WorkingSet64);
    }

    private void Read(string line)
    {
        if (line.Split(' ') is ["view", .. var numbers])
        {
            _view = [.. numbers.Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
        }
    }
}
