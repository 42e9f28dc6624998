using System.Collections;

namespace Swim.Host;

/// <summary>Which numbers of a session arrived already. It remembers the highest and the 511 below it.</summary>
internal sealed class ReplayWindow(uint oldest)
{
    private const int Width = 512;

    private readonly BitArray _seen = new(Width);

    // One more than the highest that arrived. 64 bits, as there is a number after the last.
    private ulong _next = oldest;

    private uint _oldest = oldest;

    /// <summary>Accepts lower numbers too. None of them was accepted before.</summary>
    public void Lower(uint lowest) => _oldest = Math.Min(_oldest, lowest);

    /// <summary>Whether the number can be accepted: it is new, and recent enough to know that.</summary>
    public bool IsNew(uint number) =>
        number >= _oldest
        && (number >= _next || ((ulong)number + Width >= _next && !_seen[(int)(number % Width)]));

    /// <summary>Remembers a number that is new.</summary>
    public void Add(uint number)
    {
        // The numbers that it passes take the places of old ones.
        for (var passed = _next; passed < Math.Min(number, _next + Width); passed++)
        {
            _seen[(int)(passed % Width)] = false;
        }

        _next = Math.Max(_next, number + 1UL);
        _seen[(int)(number % Width)] = true;
    }
}
