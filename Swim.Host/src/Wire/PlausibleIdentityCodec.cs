namespace Swim.Host;

/// <summary>
/// The codec of a node. It refuses identities whose generation is far ahead of the clock (R18.4): one packet could
/// claim the address of a member with the highest generation there is, and its owner could not pass that.
/// </summary>
/// <remarks>
/// The bound moves on with the clock, so the owner of an address can always pass what was accepted a moment ago.
/// </remarks>
internal sealed class PlausibleIdentityCodec(TimeProvider clock, ICodec<NodeIdentity> codec)
    : ICodec<NodeIdentity>
{
    // In microseconds, as generations are: 71 years. No clock that is merely wrong is that far ahead.
    internal const ulong MostAhead = 1UL << 51;

    public int GetHeaderSize(in PacketHeader<NodeIdentity> header) => codec.GetHeaderSize(header);

    public void EncodeHeader(in PacketHeader<NodeIdentity> header, Span<byte> destination) =>
        codec.EncodeHeader(header, destination);

    public bool TryDecodeHeader(
        ReadOnlySpan<byte> source,
        out PacketHeader<NodeIdentity> header,
        out int bytesRead
    ) =>
        codec.TryDecodeHeader(source, out header, out bytesRead)
        && IsPlausible(header.Source)
        && IsPlausible(header.Destination)
        && IsPlausible(header.Named);

    public int GetMemberSize(in MemberRecord<NodeIdentity> member) => codec.GetMemberSize(member);

    public void EncodeMember(in MemberRecord<NodeIdentity> member, Span<byte> destination) =>
        codec.EncodeMember(member, destination);

    public bool TryDecodeMember(
        ReadOnlySpan<byte> source,
        out MemberRecord<NodeIdentity> member,
        out int bytesRead
    ) =>
        codec.TryDecodeMember(source, out member, out bytesRead)
        && IsPlausible(member.Identity)
        && (member.Accuser is not { } accuser || IsPlausible(accuser.Identity));

    private bool IsPlausible(NodeIdentity identity) => IsPlausible(identity.Generation);

    /// <summary>
    /// Whether this generation is accepted now, or this version of a shared item (R17.2): if a forged one takes all that there
    /// are, a million more follow each second.
    /// </summary>
    public bool IsPlausible(ulong number) => number <= MostAhead || number <= HighestAt(clock);

    /// <summary>The highest generation and version that is accepted now.</summary>
    internal static ulong HighestAt(TimeProvider clock) =>
        (ulong)Math.Max(0, clock.GetUtcNow().ToUnixTimeMilliseconds()) * 1000 + MostAhead;
}
