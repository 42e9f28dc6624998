namespace Swim.TestKit;

/// <summary>The managed heap of this process.</summary>
public static class ManagedHeap
{
    /// <summary>
    /// Returns the bytes that survive a full collection. <c>GC.GetTotalMemory</c> is only an estimate. In a process with hundreds of members, whose
    /// receiving threads pin their buffers, that estimate is up to two fifths too low.
    /// </summary>
    public static long MeasureLiveBytes()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();
        return GC.GetGCMemoryInfo(GCKind.FullBlocking).PromotedBytes;
    }
}
