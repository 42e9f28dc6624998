using System.Diagnostics;

namespace Swim.Host;

/// <summary>The locks of a member, in the order in which a thread may take them.</summary>
internal enum LockRank
{
    Extension,

    /// <summary>The lock of an extension that other extensions call under their own locks, such as the keeper of the leases.</summary>
    InnerExtension,
    Messenger,
}

/// <summary>
/// Checks in Debug builds that each thread takes the locks of a member in the order of their ranks, which rules out a deadlock among them. A wrong
/// order throws whenever it occurs, so a test finds it without the second thread that a deadlock would need.
/// </summary>
internal static class LockOrder
{
    [ThreadStatic]
    private static int _depth;

    /// <summary>Whether this thread holds any of these locks. Release builds know this too.</summary>
    public static bool IsAnyHeld => _depth > 0;

    // The locks of this thread in the order of their entry. A reentrant lock appears once for each entry.
    [field: ThreadStatic]
    private static List<(object Owner, LockRank Rank)> Held => field ??= [];

    /// <summary>Must be called before the thread may wait for the lock of this owner.</summary>
    /// <exception cref="InvalidOperationException">The thread holds another lock of the same rank or of a later one.</exception>
    [Conditional("DEBUG")]
    public static void Check(object owner, LockRank rank)
    {
        var conflict = IndexOf(owner) < 0 ? FindConflict(rank) : null;

        if (conflict is not null)
        {
            throw new InvalidOperationException(
                $"This thread takes the lock of {owner} while it holds the lock of {conflict}, which can deadlock. Post the call instead."
            );
        }
    }

    public static void Entered(object owner, LockRank rank)
    {
        _depth++;
#if DEBUG
        Held.Add((owner, rank));
#endif
    }

    public static void Exited(object owner)
    {
        _depth--;
#if DEBUG
        Held.RemoveAt(IndexOf(owner));
#endif
    }

    private static int IndexOf(object owner)
    {
        var index = Held.Count - 1;

        while (index >= 0 && Held[index].Owner != owner)
        {
            index--;
        }

        return index;
    }

    private static object? FindConflict(LockRank rank)
    {
        foreach (var held in Held)
        {
            if (held.Rank >= rank)
            {
                return held.Owner;
            }
        }

        return null;
    }
}
