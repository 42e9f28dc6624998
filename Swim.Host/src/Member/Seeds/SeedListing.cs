namespace Swim.Host;

/// <summary>R22.17: remembers which addresses the seeds have listed, and for how long fresh lookups have not listed an address any more.</summary>
internal sealed class SeedListing(HostedMember member)
{
    // For each address that was listed: the seed that has listed it last, and the time of the first lookup in the present series without it, or null.
    private readonly Dictionary<NodeIdentity, (SeedAddress Source, long? UnlistedSince)> _addresses = [];
    private long _lookedUpAt;
    private long? _freshSince;

    /// <summary>Whether a name or a provider has ever listed this member.</summary>
    public bool HasListedSelf { get; private set; }

    /// <summary>Records a round of lookups that has ended.</summary>
    /// <param name="listed">The addresses that the seeds stand for, each with its seed.</param>
    /// <param name="isFresh">Whether a seed has given a complete answer, or with null, all seeds. A denial or a failure proves nothing, and restarts the count.</param>
    public void Note(Dictionary<NodeIdentity, SeedAddress> listed, Func<SeedAddress?, bool> isFresh)
    {
        _lookedUpAt = member.Clock.Now;
        _freshSince = isFresh(null) ? _freshSince ?? _lookedUpAt : null;
        HasListedSelf |= listed.ContainsKey(AddressOf(member.Identity));

        foreach (
            var (address, (source, since)) in _addresses.Where(one => !listed.ContainsKey(one.Key)).ToList()
        )
        {
            if (member.Snapshot.TryGetMember(address, out var record) && !record.HasLeft)
            {
                _addresses[address] = (source, isFresh(source) ? since ?? _lookedUpAt : null);
            }
            else
            {
                _addresses.Remove(address);
            }
        }

        foreach (var (address, source) in listed)
        {
            _addresses[address] = (source, null);
        }
    }

    /// <summary>The time between the first and the latest fresh lookup without a process's address; zero if the address is listed, or never was.</summary>
    /// <param name="wasListed">Whether the process counts as having been listed, although no lookup of this member may have shown it.</param>
    public TimeSpan UnlistedFor(NodeIdentity process, bool wasListed)
    {
        var since =
            _addresses.TryGetValue(AddressOf(process), out var known) ? known.UnlistedSince
            : wasListed ? _freshSince
            : null;
        return TimeSpan.FromTicks((_lookedUpAt - since) ?? 0);
    }

    public bool HasListed(NodeIdentity process) => _addresses.ContainsKey(AddressOf(process));

    private static NodeIdentity AddressOf(NodeIdentity process) => NodeIdentity.Unknown(process.EndPoint);
}
