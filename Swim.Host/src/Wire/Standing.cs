namespace Swim.Host;

/// <summary>What membership says about a process.</summary>
internal enum Standing
{
    /// <summary>The process has no record, because gossip has not told of it yet, or it was forgotten.</summary>
    Unknown,
    Active,

    /// <summary>The process was declared Down, and may still be running behind a partition.</summary>
    Silent,

    /// <summary>The process was declared Down, and an operator has said that it is not to be waited for (R23.2).</summary>
    Removed,

    /// <summary>The process has left, and may still be finishing its requests.</summary>
    Left,

    /// <summary>A newer identity has taken the address of the process, so the process cannot come back.</summary>
    Replaced,
}

/// <summary>The one place that reads the standing of a process from a snapshot.</summary>
internal static class Standings
{
    /// <summary>Returns the standing of a process, which may be the snapshot's own member.</summary>
    public static Standing StandingOf(this SwimSnapshot<NodeIdentity> snapshot, NodeIdentity process)
    {
        if (process.HasSameAddress(snapshot.Identity))
        {
            return process != snapshot.Identity ? Standing.Replaced
                : snapshot.HasLeft ? Standing.Left
                : Standing.Active;
        }

        if (!snapshot.TryGetMember(process, out var record))
        {
            return Standing.Unknown;
        }

        if (record.Identity != process)
        {
            return record.Identity.Generation > process.Generation ? Standing.Replaced : Standing.Unknown;
        }

        return record.IsActive ? Standing.Active
            : record.HasLeft ? Standing.Left
            : snapshot.IsCoveredByRemoval(record) ? Standing.Removed
            : Standing.Silent;
    }

    /// <summary>Whether a removal holds at a member that has this record, which may be a peer's (R23.1).</summary>
    public static bool IsCoveredByRemoval(
        this SwimSnapshot<NodeIdentity> snapshot,
        MemberRecord<NodeIdentity> record
    ) => !record.IsActive && !record.HasLeft && MemberRemovals.Cover(snapshot, record);
}
