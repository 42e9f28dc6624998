namespace Swim.FaultSimulation;

/// <summary>The kind of address to which the instances' seed name resolves (R16.13).</summary>
internal enum SeedKind
{
    AdvertisedAddresses,
    SecondAddresses,
    VirtualAddress,
}
