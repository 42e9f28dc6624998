namespace Swim.Host;

/// <summary>What a frame is for, which decides what follows if its destination cannot be connected to (R16.8).</summary>
internal enum StreamPurpose
{
    /// <summary>A sync or shared items. After a failure such frames fail at once for a while.</summary>
    Exchange,

    /// <summary>A probe. It is always tried, as it may have no other way.</summary>
    Probe,

    /// <summary>An Announce. It is always tried, and a failure is not logged, as no member may run there.</summary>
    Announce,
}
