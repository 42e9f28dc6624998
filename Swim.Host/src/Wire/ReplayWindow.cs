using System.Runtime.CompilerServices;

namespace Swim.Host;

/// <summary>Which numbers of a session arrived already. It remembers the highest and the 511 below it.</summary>
internal sealed class ReplayWindow(uint oldest)
{
    private const int Width = 512;
    private const int WordBits = 64;

    // A member has a window for each other member, and a BitArray would double its size.
    private Words _seen;

    // One more than the highest that arrived. 64 bits, as there is a number after the last.
    private ulong _next = oldest;

    private uint _oldest = oldest;
    private bool _wasLowered;

    /// <summary>Accepts lower numbers too. None of them was accepted before.</summary>
    public void Lower(uint lowest) => (_oldest, _wasLowered) = (Math.Min(_oldest, lowest), true);

    /// <summary>
    /// Whether a number precedes the sender's own Hello, and the sender has yet to say which numbers are recent. That Hello may have overtaken the packet,
    /// for example over another connection.
    /// </summary>
    public bool IsUnproved(uint number) => !_wasLowered && number < _oldest;

    /// <summary>Whether the number can be accepted: it is new, and recent enough to know that.</summary>
    public bool IsNew(uint number) =>
        number >= _oldest
        && (number >= _next || ((ulong)number + Width >= _next && (WordOf(number) & BitOf(number)) == 0));

    /// <summary>Remembers a number that is new.</summary>
    public void Add(uint number)
    {
        // The numbers that it passes take the places of old ones.
        for (var passed = _next; passed < Math.Min(number, _next + Width); passed++)
        {
            WordOf(passed) &= ~BitOf(passed);
        }

        _next = Math.Max(_next, number + 1UL);
        WordOf(number) |= BitOf(number);
    }

    private static ulong BitOf(ulong number) => 1UL << (int)(number % WordBits);

    private ref ulong WordOf(ulong number) => ref _seen[(int)(number % Width / WordBits)];

    [InlineArray(Width / WordBits)]
    private struct Words
    {
        private ulong _first;
    }
}
