using System.Runtime.InteropServices;

namespace Swim.Benchmarks.Footprint;

/// <summary>
/// Limits a process as Linux limits a container, but without privileges: the process runs for a share of each 100 ms, and is stopped for the rest.
/// </summary>
internal sealed class ProcessorQuota : IDisposable
{
    private const int Continue = 18;
    private const int Stop = 19;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    private readonly Thread _thread;
    private volatile bool _hasEnded;

    public ProcessorQuota(int process, double share)
    {
        _thread = new Thread(() =>
        {
            while (!_hasEnded && share < 1)
            {
                Thread.Sleep(share * Period);
                _ = Signal(process, Stop);
                Thread.Sleep((1 - share) * Period);
                _ = Signal(process, Continue);
            }
        });
        _thread.Start();
    }

    /// <summary>The command that confines a program to one core, of which the quota is a share.</summary>
    public static string[] OneCore => ["taskset", "-c", "0"];

    public void Dispose()
    {
        _hasEnded = true;
        _thread.Join();
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Signal(int process, int signal);
}
