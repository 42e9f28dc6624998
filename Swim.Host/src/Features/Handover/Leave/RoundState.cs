namespace Swim.Host;

/// <summary>The progress of a <see cref="LeaveRound"/>. The last three states end the round.</summary>
internal enum RoundState
{
    /// <summary>The round asks the known members whether they stay.</summary>
    Searching,

    /// <summary>The round also asks addresses at which a process may run, because no known member has answered.</summary>
    SearchingUnknownPeers,

    /// <summary>A successor confirms one request after another.</summary>
    Transferring,

    /// <summary>A successor has confirmed all requests.</summary>
    Confirmed,

    /// <summary>No member needs a handover.</summary>
    Needless,

    /// <summary>The round has timed out without progress, or has found no successor although one may exist.</summary>
    GivenUp,
}
