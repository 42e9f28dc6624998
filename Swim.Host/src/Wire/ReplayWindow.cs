namespace Swim.Host;

/// <summary>Which numbers of a session arrived already. It remembers the highest and the 511 below it.</summary>
internal sealed class ReplayWindow(uint oldest)
{
    private const int Width = 512;

    private readonly ulong[] _seen = new ulong[Width / 64];

    // One more than the highest that arrived. 64 bits, as there is a number after the last.
    private ulong _next = oldest;

    /// <summary>The lowest number that is accepted.</summary>
    public uint Oldest { get; private set; } = oldest;

    /// <summary>Accepts lower numbers too. None of them was accepted before.</summary>
    public void Lower(uint oldest) => Oldest = Math.Min(Oldest, oldest);

    /// <summary>Whether the number can be accepted: it is new, and recent enough to know that.</summary>
    public bool IsNew(uint number) =>
        number >= Oldest && (number >= _next || ((ulong)number + Width >= _next && !Contains(number)));

    /// <summary>Remembers a number that is new.</summary>
    public void Add(uint number)
    {
        if (number >= _next)
        {
            if (number - _next >= Width)
            {
                Array.Clear(_seen);
            }
            else
            {
                for (var passed = _next; passed <= number; passed++)
                {
                    _seen[passed % Width / 64] &= ~(1UL << (int)(passed % 64));
                }
            }

            _next = number + 1UL;
        }

        _seen[number % Width / 64] |= 1UL << (int)(number % 64);
    }

    private bool Contains(ulong number) => (_seen[number % Width / 64] & (1UL << (int)(number % 64))) != 0;
}
