using Microsoft.Extensions.Logging;

namespace Swim.ServiceDiscovery;

/// <summary>
/// Logs why a call by name found no member. The call itself is left to the next provider, so its caller sees only an error of DNS.
/// Each name is logged once, until a lookup finds it again. Safe for use by any thread.
/// </summary>
internal sealed partial class MissedServices(ServiceTable table, ILogger logger)
{
    // Limits the names that are remembered as logged, because the names come from the application's requests and are unbounded.
    private const int MaxLogged = 64;

    // Limits the names that one log entry lists.
    private const int MaxListed = 32;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _logged = [];

    /// <param name="query">What the caller asked for, with its schemes.</param>
    /// <param name="service">The name of the service in the query.</param>
    /// <param name="members">The members that have the name, but with other schemes.</param>
    public void Report(string query, string service, IReadOnlyList<ServingMember> members)
    {
        lock (_lock)
        {
            if (_logged.Count >= MaxLogged || !_logged.Add(query))
            {
                return;
            }
        }

        if (members.Count > 0)
        {
            var schemes = members.SelectMany(member => member.Addresses).Select(address => address.Scheme);
            LogOtherSchemes(logger, query, service, List(schemes));
        }
        else
        {
            LogUnknown(logger, service, List(table.Names));
        }
    }

    public void Forget(string query)
    {
        lock (_lock)
        {
            _logged.Remove(query);
        }
    }

    private static string List(IEnumerable<string> names)
    {
        var sorted = names.Distinct().Order(StringComparer.Ordinal).ToList();
        var more = sorted.Count > MaxListed ? $" and {sorted.Count - MaxListed} more" : "";
        return sorted.Count == 0 ? "none" : string.Join(", ", sorted.Take(MaxListed)) + more;
    }

    [LoggerMessage(
        2,
        LogLevel.Warning,
        "No member takes calls for the service {Service}, so the name is left to the next provider, usually DNS. The services of the cluster are: {Services}"
    )]
    private static partial void LogUnknown(ILogger logger, string service, string services);

    [LoggerMessage(
        3,
        LogLevel.Warning,
        "No member takes calls for {Query}, because the service {Service} has only these schemes: {Schemes}. Call it with one of them"
    )]
    private static partial void LogOtherSchemes(ILogger logger, string query, string service, string schemes);
}
