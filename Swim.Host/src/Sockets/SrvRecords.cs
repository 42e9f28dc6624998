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

    // Longer answers may be fragmented and lost, so they come over TCP.
    private const int MaxDatagramBytes = 1232;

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

            if (
                records.Header.ResponseCode
                is not (DnsHeaderResponseCode.NoError or DnsHeaderResponseCode.NotExistentDomain)
            )
            {
                throw Failure(SocketError.TryAgain, $"the name server answers {records.Header.ResponseCode}");
            }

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

            // The message of the library has the id of the query, which would make each repetition news to the log.
            var reason = exception is DnsResponseException failed ? $"{failed.Code}" : exception.Message;
            throw Failure(SocketError.TryAgain, $"the name servers cannot be asked: {reason}");
        }
    }

    /// <summary>The endpoints of one record. Name servers often send some of its addresses along with it.</summary>
    private static async Task<IPEndPoint[]> ResolveAsync(
        LookupClient client,
        ServiceHostEntry target,
        CancellationToken cancellationToken
    )
    {
        var found = await Task.WhenAll(
                AskAsync(AddressFamily.InterNetwork, QueryType.A),
                AskAsync(AddressFamily.InterNetworkV6, QueryType.AAAA)
            )
            .ConfigureAwait(false);
        var addresses = found.SelectMany(family => family).Union(target.AddressList);

        return
        [
            .. addresses
                .Where(address => !SwimNodeOptions.IsAny(address))
                .Select(address => new IPEndPoint(address, target.Port)),
        ];

        async Task<IEnumerable<IPAddress>> AskAsync(AddressFamily family, QueryType type)
        {
            try
            {
                return Array.Exists(target.AddressList, address => address.AddressFamily == family)
                    ? []
                    : (
                        await client
                            .QueryAsync(target.HostName, type, cancellationToken: cancellationToken)
                            .WaitAsync(Timeout, cancellationToken)
                            .ConfigureAwait(false)
                    )
                        .Answers.AddressRecords()
                        .Select(record => record.Address);
            }
            catch (Exception exception) when (exception is DnsResponseException or TimeoutException)
            {
                // A silent zone, or a server that ignores AAAA (RFC 4074), must not cost the other seeds.
                return [];
            }
        }
    }

    /// <summary>A client that reads the settings of the system anew, and remembers nothing: the caller asks seldom.</summary>
    private static LookupClient Client(IPEndPoint? nameServer)
    {
        // Without servers the library would ask public ones, which need not know the names of this network.
        NameServer[] servers = nameServer is null
            ? [.. NameServer.ResolveNameServers(skipIPv6SiteLocal: true, fallbackToGooglePublicDns: false)]
            : [new NameServer(nameServer)];

        return servers.Length > 0
            ? new LookupClient(
                new LookupClientOptions(servers)
                {
                    UseCache = false,
                    Timeout = Timeout,
                    ExtendedDnsBufferSize = MaxDatagramBytes,
                }
            )
            : throw Failure(SocketError.NoRecovery, "this machine has no name server");
    }

    private static SocketException Failure(SocketError error, string reason) => new((int)error, reason);
}
