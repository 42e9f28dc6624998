using Swim.Core;

namespace Swim.Recording.Format;

/// <summary>
/// The numbers of the recording format. <c>spec/recording-format.md</c> describes it byte by byte. None of
/// these changes within a version.
/// </summary>
internal static class RecordingFormat
{
    /// <summary>The version of the format that is written.</summary>
    public const byte Version = 9;

    /// <summary>The oldest version that can be read: that of members without R14.7 to R14.11.</summary>
    public const byte VersionBeforeRollCall = 2;

    /// <summary>The version of members without R14.10 and R14.11.</summary>
    public const byte VersionOfFirstRollCall = 3;

    /// <summary>The last version of members that always name as Alive in a SyncRecords what is Down in their view alone (R16.3).</summary>
    public const byte VersionOfSecondRollCall = 4;

    /// <summary>The last version of members without R12.15.</summary>
    public const byte VersionBeforeReadmission = 5;

    /// <summary>The last version of members without R14.13.</summary>
    public const byte VersionBeforeWatch = 7;

    /// <summary>The last version of members that gossip states which have come in bulk (R16.12).</summary>
    public const byte VersionOfGossipedBulk = 8;

    /// <summary>The bytes of the magic and the version, before the first entry.</summary>
    public const int PreludeSize = 8;

    /// <summary>The bytes of an entry's checksum, between its length and its payload.</summary>
    public const int ChecksumSize = 4;

    /// <summary>
    /// The longest payload of an entry, in bytes: room for ApplyMany with three million members, and a bound on
    /// what a damaged length can make a reader wait for.
    /// </summary>
    public const int MaxPayloadSize = 64 << 20;

    /// <summary>What each wait in a row adds to the number of renewals (R13.5), of which there are fewer.</summary>
    public const int RenewalsOfWait = 4;

    /// <summary>The first bytes of a recording.</summary>
    public static ReadOnlySpan<byte> Magic => "SWIMREC"u8;

    /// <summary>The renewals and the waits (R13.5) in one number.</summary>
    public static ulong Renewals<TIdentity>(AddressClaims<TIdentity> claims) =>
        (ulong)((claims.Waits * RenewalsOfWait) + claims.Renewals);

    /// <summary>The rules that the members had which wrote this version.</summary>
    public static RuleEdition EditionOf(byte version) =>
        version switch
        {
            VersionBeforeRollCall => RuleEdition.NoRollCall,
            VersionOfFirstRollCall => RuleEdition.FirstRollCall,
            VersionOfSecondRollCall => RuleEdition.SecondRollCall,
            VersionBeforeReadmission => RuleEdition.NoReadmission,
            <= VersionBeforeWatch => RuleEdition.NoWatch,
            VersionOfGossipedBulk => RuleEdition.GossipsBulk,
            _ => RuleEdition.Current,
        };
}

/// <summary>The first byte of each entry's payload.</summary>
internal enum EntryKind : byte
{
    Header = 0,
    MemberStarted = 1,
    Step = 2,
    ConfigChanged = 3,
    MemberStopped = 4,
    Checkpoint = 5,
}

/// <summary>The first byte of a timer.</summary>
internal enum TimerKind : byte
{
    ProbeRandomMember = 0,
    SendIndirectProbe = 1,
    ChangeSuspectToDown = 2,
    PeriodicAnnounce = 3,
    PeriodicAnnounceDown = 4,
    PeriodicGossip = 5,
    RemoveDown = 6,
    RemoveTombstone = 7,
    ResetRenewals = 8,
    ResetReminders = 9,
    SendNack = 10,
    AskDown = 11,
    SyncDue = 12,
    ForgetEvent = 13,
}

/// <summary>The first byte of an effect in a digest.</summary>
internal enum EffectKind : byte
{
    Send = 0,
    Schedule = 1,
    Notify = 2,
    OfferBroadcast = 3,
    Report = 4,
    Deliver = 5,
}
