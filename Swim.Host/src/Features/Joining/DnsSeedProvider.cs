using System.Net;

namespace Swim.Host;

/// <summary>
/// A seed provider that supplies all addresses (A and AAAA records) of a DNS name, such as that of a headless
/// Kubernetes service.
/// </summary>
/// <remarks>
/// The name is resolved each time the seeds are contacted, so members are found when their records appear.
/// </remarks>
internal sealed class DnsSeedProvider : ISeedProvider
{
    private readonly SeedAddress _name;

    /// <summary>Creates a seed provider for a DNS name and a port.</summary>
    /// <param name="host">The DNS name, such as <c>swim.default.svc.cluster.local</c>.</param>
    /// <param name="port">The port at which all members listen, from 1 to 65,535.</param>
    /// <exception cref="ArgumentException">The host is not a DNS name, or the port is out of bounds.</exception>
    public DnsSeedProvider(string host, int port)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(host);
        ArgumentOutOfRangeException.ThrowIfLessThan(port, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(port, IPEndPoint.MaxPort);
        _name = Bounds.Parsed(SeedAddress.Parse, $"{host}:{port}", "The host is invalid.", nameof(host));
        Bounds.Require(
            _name.Literal is null,
            nameof(host),
            $"must be a DNS name, but {host} is an address. Give it as a static seed"
        );
    }

    /// <summary>Never raised by this provider, because DNS does not report changes.</summary>
    public event EventHandler? SeedsChanged
    {
        add { }
        remove { }
    }

    /// <summary>Returns the DNS name and port as a single seed, which the node then resolves.</summary>
    /// <param name="cancellationToken">Not used.</param>
    public ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<SeedAddress>>([_name]);
}
