namespace Swim.FaultSimulation;

/// <summary>What the name stands for that the instances have as their seed (R16.13).</summary>
internal enum SeedKind
{
    AdvertisedAddresses,
    SecondAddresses,
    VirtualAddress,
}
