using System.Net;
using System.Net.Sockets;
using DnsClient;

namespace Swim.Host;

/// <summary>
/// Looks up the SRV records of a service (RFC 2782), each of which names a host and a port. Priorities and weights do not
/// matter, as a node asks all of its seeds.
/// </summary>
internal static class SrvRecords
{
    // More than a cluster needs as seeds. Each target may take a lookup of its own.
    private const int MaxTargets = 32;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>The endpoints of all records of that name.</summary>
    /// <param name="name">The name, from the service to the top of the domain: no search list applies.</param>
    /// <param name="nameServer">Whom to ask; null for the name servers of the system.</param>
    /// <param name="cancellationToken">Cancels the lookup.</param>
    /// <exception cref="SocketException">There are none, or no name server answers; the message says which.</exception>
    public static async Task<IReadOnlyList<IPEndPoint>> ResolveAsync(
        string name,
        IPEndPoint? nameServer,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var client = Client(nameServer);
            var records = await client
                .QueryAsync(name, QueryType.SRV, cancellationToken: cancellationToken)
                .ConfigureAwait(false);

            // A target "." says that the service is not there.
            var targets = DnsQueryExtensions
                .ResolveServiceProcessResult(records)
                .Where(target => target.Port != 0 && target.HostName != ".")
                .Take(MaxTargets)
                .ToArray();

            if (targets.Length == 0)
            {
                throw Failure(SocketError.NoData, "it has no SRV records");
            }

            var endPoints = await Task.WhenAll(
                    targets.Select(target => ResolveAsync(client, target, cancellationToken))
                )
                .ConfigureAwait(false);

            return endPoints.Any(found => found.Length > 0)
                ? [.. endPoints.SelectMany(found => found).Distinct()]
                : throw Failure(
                    SocketError.NoData,
                    $"no host in its SRV records has an address, such as {targets[0].HostName}"
                );
        }
        catch (Exception exception) when (exception is not SocketException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Failure(SocketError.TryAgain, $"the name servers cannot be asked: {exception.Message}");
        }
    }

    /// <summary>The endpoints of one record. Name servers often send the addresses along with it.</summary>
    private static async Task<IPEndPoint[]> ResolveAsync(
        LookupClient client,
        ServiceHostEntry target,
        CancellationToken cancellationToken
    )
    {
        IEnumerable<IPAddress> addresses = target.AddressList;

        if (target.AddressList.Length == 0)
        {
            QueryType[] families = [QueryType.A, QueryType.AAAA];
            var answers = await Task.WhenAll(
                    families.Select(family =>
                        client.QueryAsync(target.HostName, family, cancellationToken: cancellationToken)
                    )
                )
                .ConfigureAwait(false);
            addresses = answers.SelectMany(answer =>
                answer.Answers.AddressRecords().Select(record => record.Address)
            );
        }

        return
        [
            .. addresses
                .Where(address => !SwimNodeOptions.IsAny(address))
                .Select(address => new IPEndPoint(address, target.Port)),
        ];
    }

    /// <summary>A client that reads the settings of the system anew, and remembers nothing: the caller asks seldom.</summary>
    private static LookupClient Client(IPEndPoint? nameServer)
    {
        // Without servers the library would ask public ones, which need not know the names of this network.
        NameServer[] servers = nameServer is null
            ? [.. NameServer.ResolveNameServers(skipIPv6SiteLocal: true, fallbackToGooglePublicDns: false)]
            : [new NameServer(nameServer)];

        return servers.Length > 0
            ? new LookupClient(new LookupClientOptions(servers) { UseCache = false, Timeout = Timeout })
            : throw Failure(SocketError.NoRecovery, "this machine has no name server");
    }

    private static SocketException Failure(SocketError error, string reason) => new((int)error, reason);
}
