namespace Swim.Host;

/// <summary>What a member knows of a peer that it has seen become Down without leaving.</summary>
/// <param name="Since">The timestamp of that change, by the clock of the member's options.</param>
/// <param name="IsPortClosed">Whether the other member's machine has reported its UDP port as closed since then.</param>
internal sealed record MemberSilence(long Since, bool IsPortClosed);
