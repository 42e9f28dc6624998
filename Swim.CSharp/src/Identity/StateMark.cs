namespace Swim;

/// <summary>
/// Says that a state has a lifetime, or was removed (R17.4). It stands in place of the owner: a field that the core
/// passes on without reading it, and that recordings do not blank.
/// </summary>
/// <param name="Milliseconds">The lifetime.</param>
/// <param name="Stage">So many 255ths of the lifetime are over, at least.</param>
/// <param name="Writer">Tells apart values that two members set with one version; 48 bits, so that it is a plausible generation.</param>
internal readonly record struct StateMark(uint Milliseconds, byte Stage, ulong Writer)
{
    public const byte LastStage = byte.MaxValue;

    // 100::/64 is for traffic that is to be discarded (RFC 6666), so no member has such an address.
    private const ulong Prefix = 0x0100_0000_0000_0000;

    /// <summary>The same at all members, so those that see a value expire all say the same.</summary>
    public static StateMark Removed => new(0, LastStage, 0);

    public static StateMark? Of<TIdentity>(SharedItem<TIdentity> state) =>
        state.Owner is NodeIdentity { AddressBits: var bits } owner && bits >> 64 == Prefix
            ? new((uint)(bits >> 8), (byte)bits, owner.Generation)
            : null;

    public static bool IsRemoval<TIdentity>(SharedItem<TIdentity> state) =>
        state.Length == 0 && Of(state) is { Stage: LastStage };

    /// <summary>
    /// The mark as an owner, with the first port at which its fingerprint begins with the stage. Of one version the higher fingerprint
    /// stands (R17.2), so a later stage replaces an earlier one at every member, and never a value that was set later.
    /// </summary>
    public NodeIdentity ToOwner(Func<NodeIdentity, ulong> fingerprint)
    {
        var address = new UInt128(Prefix, ((ulong)Milliseconds << 8) | Stage);

        for (ushort port = 1; ; port++)
        {
            if (
                NodeIdentity.TryCreate(address, port, Writer, out var owner)
                && (fingerprint(owner) >> 56 == Stage || port == ushort.MaxValue)
            )
            {
                return owner;
            }
        }
    }
}
