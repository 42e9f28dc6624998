namespace Swim.Host;

/// <summary>A provider of seeds in which the instances register themselves. It needs no <c>Seeds</c>, so no text advises that setting in its place.</summary>
internal interface ISeedTable : ISeedProvider
{
    /// <summary>Names the table and its place in a sentence of the log.</summary>
    string Description { get; }

    /// <summary>Whether the table can be used, and the provider only gives running instances the time to renew their rows. Any thread may read it.</summary>
    bool AwaitsRenewals { get; }
}
