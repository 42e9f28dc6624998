namespace Swim.Caching;

/// <summary>What a read and the first level tell each other on their thread, because Microsoft's cache passes only the key between them.</summary>
internal sealed class ReadingThread
{
    [ThreadStatic]
    private static ReadingThread? _current;

    public static ReadingThread Current => _current ??= new ReadingThread();

    /// <summary>The system's time of day when the read began, in ticks; 0 if there is none, or <see cref="MemoryClock"/> has used it.</summary>
    public long BeganAt { get; set; }

    /// <summary>Whether the read has found a valid entry in the memory.</summary>
    public bool HasHit { get; set; }

    /// <summary>Resets the state for a new read. The given time is kept for reuse only if it comes from the system clock.</summary>
    public void Begin(TimeProvider clock, long utcTicks)
    {
        BeganAt = clock == TimeProvider.System ? utcTicks : 0;
        HasHit = false;
    }
}
