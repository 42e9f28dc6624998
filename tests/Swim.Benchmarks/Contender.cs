using System.Collections;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace Swim.Benchmarks;

/// <summary>One work at one size, of this build or of another. It runs in short slices, which alternate with those of others.</summary>
internal sealed class Contender(object workload)
{
    private const double SliceNanoseconds = 2e6;
    private const int ThreadClock = 3;

    private readonly Action<int> _prepare = Method<Action<int>>(workload, nameof(Workload.Prepare));
    private readonly Action _run = Method<Action>(workload, nameof(Workload.Run));
    private int _operations = 1;

    /// <summary>The bytes that an operation of the last slice allocated.</summary>
    public double Bytes { get; private set; }

    /// <summary>The works of the benchmarks in a folder, with the libraries beside them; else those of this build.</summary>
    public static IDictionary WorksOf(string? folder, string list) =>
        (IDictionary)
            (
                folder is null
                    ? typeof(Catalog).Assembly
                    : new OtherBuild(folder).LoadFromAssemblyName(new("Swim.Benchmarks"))
            )
                .GetType(typeof(Catalog).FullName!)!
                .GetProperty(list)!
                .GetValue(null)!;

    public static Contender Of(IDictionary works, string work, int members) =>
        new(((Delegate)works[work]!).DynamicInvoke(members)!);

    /// <summary>Runs until the runtime has optimized the code, and finds how many operations fill a slice.</summary>
    public void WarmUp(TimeSpan time)
    {
        // The first slice makes the member.
        Slice();

        for (var watch = Stopwatch.StartNew(); watch.Elapsed < time; )
        {
            _operations = (int)Math.Clamp(SliceNanoseconds / Slice(), 1, 2 * _operations);
        }
    }

    /// <summary>The nanoseconds of an operation in one slice. <paramref name="mark"/> is called before and after it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)] // No profile of one contender may favour it.
    public double Slice(int? operations = null, Action? mark = null)
    {
        var count = operations ?? _operations;
        _prepare(count);
        var (allocated, started) = (GC.GetAllocatedBytesForCurrentThread(), Now());
        mark?.Invoke();

        for (var done = 0; done < count; done++)
        {
            _run();
        }

        mark?.Invoke();
        var elapsed = Now() - started;
        Bytes = (double)(GC.GetAllocatedBytesForCurrentThread() - allocated) / count;
        return elapsed / count;
    }

    // The processor time of this thread, which stands still while other processes have its core.
    private static double Now() =>
        OperatingSystem.IsLinux() && clock_gettime(ThreadClock, out var time) == 0
            ? (time.Seconds * 1e9) + time.Nanoseconds
            : Stopwatch.GetTimestamp() * 1e9 / Stopwatch.Frequency;

    private static T Method<T>(object workload, string name)
        where T : Delegate => workload.GetType().GetMethod(name)!.CreateDelegate<T>(workload);

    [DllImport("libc")]
    private static extern int clock_gettime(int clock, out TimeSpec time);

    private readonly record struct TimeSpec(nint Seconds, nint Nanoseconds);

    private sealed class OtherBuild(string folder) : AssemblyLoadContext
    {
        protected override System.Reflection.Assembly? Load(System.Reflection.AssemblyName name) =>
            Path.GetFullPath($"{name.Name}.dll", Path.GetFullPath(folder)) is var file && File.Exists(file)
                ? LoadFromAssemblyPath(file)
                : null;
    }
}
