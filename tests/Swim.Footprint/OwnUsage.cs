using System.Runtime;
using System.Runtime.InteropServices;

namespace Swim.Footprint;

/// <summary>Reports what this process has used since its start.</summary>
internal static class OwnUsage
{
    // On 64-bit Linux and macOS, `struct rusage` has the size of 18 longs, and `ru_nvcsw` is the last but one.
    private const int UsageLength = 18;
    private const int VoluntarySwitches = 16;
    private const int ThisProcess = 0;

    /// <summary>Returns the processor time in milliseconds, the compiled methods, the allocated bytes and the wake-ups, with blanks between them.</summary>
    public static string Describe() =>
        $"{(long)Environment.CpuUsage.TotalTime.TotalMilliseconds} {JitInfo.GetCompiledMethodCount()} {GC.GetTotalAllocatedBytes(precise: true)} {CountWakeUps()}";

    /// <summary>Counts how often a thread has gone to sleep, including the threads that have exited. Returns 0 if the system does not tell.</summary>
    private static long CountWakeUps()
    {
        var usage = new long[UsageLength];
        var isKnown =
            !OperatingSystem.IsWindows() && Environment.Is64BitProcess && GetUsage(ThisProcess, usage) == 0;
        return isKnown ? usage[VoluntarySwitches] : 0;
    }

    [DllImport("libc", EntryPoint = "getrusage")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetUsage(int who, [Out] long[] usage);
}
