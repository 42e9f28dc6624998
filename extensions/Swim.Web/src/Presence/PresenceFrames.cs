namespace Swim.Web.Presence;

/// <summary>A message between the instances. <c>spec/presence.md</c> has the bytes.</summary>
internal abstract record PresenceFrame;

/// <summary>The content of one slot of an instance. A free slot has no connections, and empty texts.</summary>
internal readonly record struct SlotContent(
    int Slot,
    uint Connections,
    string Group,
    string User,
    string? Data,
    ulong Timestamp
)
{
    public static SlotContent Free(int slot) => new(slot, 0, "", "", null, 0);
}

/// <summary>The slots that have changed since the previous version.</summary>
internal sealed record SlotBatch(ulong Version, SlotContent[] Slots) : PresenceFrame;

internal sealed record SlotRequest(int From) : PresenceFrame;

/// <summary>The contents of consecutive slots after the batch with this version.</summary>
internal sealed record SlotPage(ulong Version, int From, SlotContent[] Slots) : PresenceFrame;

/// <summary>
/// A position in an instance's sorted leavers, which are the users who have no connection and wait out the leave delay. Only that instance can
/// interpret the position.
/// </summary>
internal readonly record struct LeaverPlace(long EndsAt, long Number);

internal sealed record LeaverRequest(LeaverPlace After) : PresenceFrame;

internal readonly record struct LeaverContent(string Group, string User, string? Data, TimeSpan Remaining);

internal sealed record LeaverPage(LeaverPlace Last, LeaverContent[] Leavers) : PresenceFrame;

internal sealed record CloseRequest(string User) : PresenceFrame;

internal sealed record CloseReply(int Connections) : PresenceFrame;
