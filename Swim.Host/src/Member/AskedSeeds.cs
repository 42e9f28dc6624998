namespace Swim.Host;

/// <summary>What a member knows of its seeds.</summary>
/// <param name="Addresses">The seeds that the member has asked, or will ask next.</param>
/// <param name="AreComplete">Whether all lookups of seeds have ended.</param>
internal readonly record struct AskedSeeds(IReadOnlyList<NodeIdentity> Addresses, bool AreComplete)
{
    public static AskedSeeds None => new([], AreComplete: true);

    /// <summary>Whether a name or a provider has given no address, so that a cluster may run where the member cannot ask.</summary>
    public bool HaveFailed { get; init; }
}
