namespace Swim.Host;

/// <summary>What a member has accepted for one peer, and the peer has not acknowledged.</summary>
/// <param name="EndPoint">The address of the peer.</param>
/// <param name="Messages">The number of messages that are in the send buffer for the peer, or wait for room in that buffer.</param>
/// <param name="Bytes">The bytes in the send buffer for the peer.</param>
/// <param name="IsConnected">Whether a connection is open.</param>
/// <param name="IsFull">Whether further messages have to wait.</param>
/// <param name="BlockedNames">The first few names whose queue at the peer is full.</param>
internal sealed record PeerBacklog(
    string EndPoint,
    string? Name,
    long Messages,
    long Bytes,
    bool IsConnected,
    bool IsFull,
    string[] BlockedNames
);
