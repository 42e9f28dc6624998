using System.Diagnostics;
using System.Globalization;
using System.Runtime;
using System.Runtime.InteropServices;

namespace Swim.Benchmarks;

/// <summary>Counts the instructions of an operation with valgrind, as virtual machines hide the counters of the processor.</summary>
internal static class Instructions
{
    /// <summary>The mode in which valgrind runs this program.</summary>
    public const string Mode = "counted";

    private const int Operations = 100;

    public static long Count(string list, string work, int members)
    {
        var folder = Directory.CreateTempSubdirectory();
        string[] arguments =
        [
            "--tool=callgrind",
            "--quiet",
            "--separate-threads=yes",
            $"--dump-before={nameof(getppid)}",
            $"--callgrind-out-file={folder}/out",
            Environment.ProcessPath!,
            Mode,
            list,
            work,
            $"{members}",
        ];
        // The runtime must neither hide new code from valgrind, nor reserve more memory than that can give.
        var start = new ProcessStartInfo("valgrind", arguments)
        {
            Environment = { ["DOTNET_EnableWriteXorExecute"] = "0", ["DOTNET_GCHeapHardLimit"] = "80000000" },
        };
        using var child = Process.Start(start)!;
        child.WaitForExit();

        // The second part of the first thread lies between the two marks.
        var total = File.ReadLines($"{folder}/out.2-01")
            .Single(line => line.StartsWith("totals:", StringComparison.Ordinal));
        folder.Delete(recursive: true);
        return long.Parse(total["totals:".Length..], CultureInfo.InvariantCulture) / Operations;
    }

    /// <summary>Runs a work until nothing is compiled any more, and then once between two marks.</summary>
    public static void Run(string list, string work, int members)
    {
        var contender = Contender.Of(Contender.WorksOf(null, list), work, members);

        var isLast = false;
        void Mark() => _ = isLast ? getppid() : 0;
        Action mark = Mark;

        for (long compiled = 0; compiled != (compiled = JitInfo.GetCompiledMethodCount()); )
        {
            for (var round = 0; round < 50; round++)
            {
                contender.Slice(Operations, mark);
                Thread.Sleep(40); // valgrind runs one thread at a time, and the compiler has its own.
            }
        }

        Marshal.PrelinkAll(typeof(Instructions));
        isLast = true;
        contender.Slice(Operations, mark);
    }

    [DllImport("libc")]
    private static extern int getppid();
}
