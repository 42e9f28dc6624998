using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Swim.Benchmarks;

/// <summary>
/// Counts the instructions of an operation, on Linux: a second process steps through them as a debugger does. Virtual machines hide
/// the counters of the processor, and under valgrind the runtime does not optimize.
/// </summary>
internal static class Instructions
{
    /// <summary>The mode of this program in which it is that second process.</summary>
    public const string Mode = "step-through";

    // A step takes a hundred thousand times as long as the instruction.
    private const double CountedNanoseconds = 50_000;

    // SIGURG, which does nothing to a process, marks the beginning and the end.
    private const int Mark = 23;
    private const int Trap = 5;
    private const int AllThreads = 0x40000000;
    private const int SetPtracer = 0x59616d61;

    private enum Request
    {
        Continue = 7,
        SingleStep = 9,
        Detach = 17,
        GetSignalInfo = 0x4202,
        Seize = 0x4206,
    }

    /// <summary>Null for an operation that takes too long to be counted.</summary>
    public static long? Count(Contender contender, double nanoseconds)
    {
        if (nanoseconds > CountedNanoseconds)
        {
            return null;
        }

        var operations = (int)(CountedNanoseconds / nanoseconds);
        var start = new ProcessStartInfo("dotnet", [typeof(Catalog).Assembly.Location, Mode, $"{gettid()}"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var counter = Process.Start(start)!;
        _ = prctl(SetPtracer, counter.Id);
        counter.StandardInput.Close();
        Marshal.PrelinkAll(typeof(Instructions));
        _ = counter.StandardOutput.ReadLine()
            ?? throw new InvalidOperationException("This process may not be traced.");
        Action mark = () => _ = raise(Mark);

        // What the marks themselves take is counted too, by slices without an operation.
        contender.Slice(0, mark);
        contender.Slice(0, mark);
        contender.Slice(operations, mark);
        var counts = counter
            .StandardOutput.ReadToEnd()
            .Split()
            .SkipLast(1)
            .Select(line => long.Parse(line, CultureInfo.InvariantCulture))
            .ToArray();
        return (counts[2] - counts[1]) / operations;
    }

    /// <summary>Prints three times how many instructions that thread takes from one mark to the next.</summary>
    public static void StepThrough(int thread)
    {
        // The input ends when this process has leave to trace.
        Console.In.ReadToEnd();

        if (ptrace(Request.Seize, thread, 0, 0) != 0)
        {
            throw new Win32Exception();
        }

        Console.WriteLine();
        var info = Marshal.AllocHGlobal(128);

        for (var slice = 1; slice <= 3; slice++)
        {
            for (int signal; (signal = Stopped(thread)) != Mark; )
            {
                ptrace(Request.Continue, thread, 0, signal);
            }

            long count = 0;

            for (nint last = 0, signal = Trap; signal != Mark; )
            {
                ptrace(Request.SingleStep, thread, 0, signal == Trap ? 0 : signal);
                signal = Stopped(thread);
                ptrace(Request.GetSignalInfo, thread, 0, info);

                // An instruction that repeats itself stops after each round.
                var address = Marshal.ReadIntPtr(info, 16);
                (count, last) = (count + (address == last ? 0 : 1), address);
            }

            ptrace(slice < 3 ? Request.Continue : Request.Detach, thread, 0, 0);
            Console.WriteLine(count);
        }
    }

    private static int Stopped(int thread) =>
        waitpid(thread, out var status, AllThreads) == thread
            ? (status >> 8) & 0xFF
            : throw new Win32Exception();

    [DllImport("libc", SetLastError = true)]
    private static extern nint ptrace(Request request, int thread, nint address, nint data);

    [DllImport("libc", SetLastError = true)]
    private static extern int waitpid(int thread, out int status, int options);

    [DllImport("libc")]
    private static extern int prctl(int option, nint value);

    [DllImport("libc")]
    private static extern int raise(int signal);

    [DllImport("libc")]
    private static extern int gettid();
}
