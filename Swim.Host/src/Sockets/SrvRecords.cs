using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>
/// Looks up the SRV records of a service (RFC 2782), each of which names a host and a port. Priorities and weights do not
/// matter, as a node asks all of its seeds.
/// </summary>
internal static class SrvRecords
{
    // Each query needs a socket of its own.
    private const int MaxTargetsAtOnce = 32;

    // How much longer than the query for the records a query for addresses may take, so that a silent zone does not hold up the other targets.
    // A fixed limit could expire before the resolver has passed over a name server that is down.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Returns the endpoints of all records of that name, and the targets that have none.</summary>
    /// <param name="name">The name, from the service to the top of the domain: no search list applies.</param>
    /// <param name="family">The family of the member's own address.</param>
    /// <param name="nameServer">Whom to ask; null for the name servers of the system.</param>
    /// <param name="cancellationToken">Cancels the lookup.</param>
    /// <exception cref="SocketException">There are no records, or no name server answers; the message says which.</exception>
    public static async Task<ResolvedSeed> ResolveAsync(
        string name,
        AddressFamily family,
        IPEndPoint? nameServer,
        CancellationToken cancellationToken
    )
    {
        using var resolver = new DnsResolver(new() { Servers = nameServer is null ? [] : [nameServer] });
        var startedAt = Stopwatch.GetTimestamp();
        var (records, fault) = await QueryAsync(
                token => resolver.ResolveSrvAsync(name, token),
                Timeout.InfiniteTimeSpan,
                cancellationToken
            )
            .ConfigureAwait(false);
        var timeout = Stopwatch.GetElapsedTime(startedAt) + Patience;

        // A target "." says that the service is not there.
        var targets = records.Where(record => record.Port != 0 && record.Target is not ("." or "")).ToArray();

        if (targets.Length == 0)
        {
            throw fault is null
                ? new SocketException((int)SocketError.NoData, "it has no SRV records")
                : new SocketException((int)SocketError.TryAgain, fault);
        }

        List<ResolvedSeed> found = [];

        foreach (var batch in targets.Chunk(MaxTargetsAtOnce))
        {
            var lookups = batch.Select(one =>
                ResolveAsync(resolver, one, family, timeout, cancellationToken)
            );
            found.AddRange(await Task.WhenAll(lookups).WaitAsync(cancellationToken).ConfigureAwait(false));
        }

        return new(
            [.. found.SelectMany(one => one.EndPoints).Distinct()],
            [.. found.SelectMany(one => one.Unresolved)]
        );
    }

    /// <summary>Resolves the target of one record. Name servers often send its addresses along with the record.</summary>
    private static async Task<ResolvedSeed> ResolveAsync(
        DnsResolver resolver,
        SrvRecord target,
        AddressFamily family,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var endPoints = EndPointsOf(target.Addresses);

        if (endPoints.Any(endPoint => endPoint.AddressFamily == family))
        {
            return new(endPoints, []);
        }

        // The families are asked separately, because some name servers ignore queries for AAAA records (RFC 4074).
        var otherFamily =
            family == AddressFamily.InterNetwork ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
        var answers = await Task.WhenAll(AskAsync(family), AskAsync(otherFamily))
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        var (own, other) = (answers[0], answers[1]);
        endPoints = [.. endPoints, .. EndPointsOf([.. own.Records, .. other.Records])];

        // R17.12: an address of the other family does not make up for a failure, because founding counts only the member's own family.
        var fault = own.Fault ?? (endPoints is [] ? other.Fault : null);
        var name = SeedAddress.OfTarget(target.Target, target.Port);
        return fault is null && endPoints is not []
            ? new(endPoints, [])
            : new(
                endPoints,
                [new UnresolvedName(name, IsMissing: fault is null, fault ?? "it has no address")]
            );

        Task<Answer<AddressRecord>> AskAsync(AddressFamily asked) =>
            QueryAsync(
                token => resolver.ResolveAddressesAsync(target.Target, asked, token),
                timeout,
                cancellationToken
            );

        IPEndPoint[] EndPointsOf(IReadOnlyList<AddressRecord> records) =>
            [
                .. records
                    .Where(record => !SwimNodeOptions.IsAny(record.Address))
                    .Select(record => new IPEndPoint(record.Address, target.Port)),
            ];
    }

    private static async Task<Answer<T>> QueryAsync<T>(
        Func<CancellationToken, Task<DnsResult<T>>> query,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);

        try
        {
            var result = await query(limit.Token).ConfigureAwait(false);
            return result.ResponseCode is DnsResponseCode.NoError or DnsResponseCode.NxDomain
                ? new(result.Records, Fault: null)
                : new([], $"the name server answers {result.ResponseCode}");
        }
        catch (Exception exception)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return exception is TimeoutException or OperationCanceledException
                ? new([], "no name server answers")
                : new([], $"the name servers cannot be asked: {exception.Message}");
        }
    }

    /// <summary>The records of a name, or else why the name servers have failed. A name that does not exist has no records and no fault.</summary>
    private sealed record Answer<T>(IReadOnlyList<T> Records, string? Fault);
}
