namespace Swim.Host;

/// <summary>The order by age on which all members agree without talking to each other.</summary>
internal static class Seniority
{
    /// <summary>Whether a process started before another. The address decides between two processes that started at the same time.</summary>
    public static bool IsOlderThan(this NodeIdentity one, NodeIdentity other) =>
        (one.Generation, one.AddressBits, one.Port).CompareTo(
            (other.Generation, other.AddressBits, other.Port)
        ) < 0;
}
