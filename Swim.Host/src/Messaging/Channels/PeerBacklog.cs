namespace Swim.Host;

/// <summary>What a member has accepted for one peer, and the peer has not acknowledged.</summary>
/// <param name="EndPoint">The address of the peer.</param>
/// <param name="Messages">The messages in its buffer, and those that wait for room.</param>
/// <param name="Bytes">The size of its buffer.</param>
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
