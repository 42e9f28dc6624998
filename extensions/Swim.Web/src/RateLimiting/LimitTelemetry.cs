using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>The metrics and the log of the rate limiters. Neither names keys, which are often addresses or users.</summary>
internal sealed partial class LimitTelemetry
{
    // The throttle key of the warning about a silent owner. The other warning's key is the name of its limit, which is never empty.
    private const string SilentOwner = "";

    private readonly IExtensionEffects _effects;
    private readonly ILogger _logger;
    private readonly Instruments _instruments;
    private readonly Dictionary<ulong, Tally> _tallies = [];
    private readonly LogThrottle _eachMinute;

    public LimitTelemetry(IExtensionEffects effects, ILogger logger)
    {
        _effects = effects;
        _eachMinute = new(effects.Member.Clock, TimeSpan.FromMinutes(1));
        _logger = effects.Member.CreateLogger(logger);
        _instruments = effects.Member.Meter.GetOrAdd(meter => new Instruments(meter));
    }

    public void Add(LocalLimit limit)
    {
        var tally = new Tally(limit, _effects.Member.Meter.Tags([new("swim.ratelimit.name", limit.Name)]));
        _tallies[limit.Table] = tally;
        _instruments.Tallies.Add(tally.Tags, tally);
    }

    public void Stop()
    {
        foreach (var tally in _tallies.Values)
        {
            _instruments.Tallies.Remove(tally.Tags);
        }
    }

    public void DecidedAlone(LocalLimit limit, LimitPeer? owner)
    {
        _tallies[limit.Table].Alone++;

        if (owner?.Link is not null && _eachMinute.Allows(SilentOwner))
        {
            OwnerIsSilent(_logger, owner.Identity);
        }
    }

    /// <summary>
    /// Records that a full table has lost a count. A limit that has had no request at this instance is left out, because its name is unknown here.
    /// </summary>
    public void Forgot(ulong table, int maxKeys)
    {
        if (!_tallies.TryGetValue(table, out var tally))
        {
            return;
        }

        tally.Forgotten++;

        if (_eachMinute.Allows(tally.Limit.Name))
        {
            TableIsFull(_logger, tally.Limit.Name, maxKeys);
        }
    }

    public LimitReport ReportOf(LocalLimit limit, int ownedKeys)
    {
        var tally = _tallies[limit.Table];
        return new(
            limit.Name,
            LimitsPage.TextOf(limit.Rule),
            limit.Granted,
            limit.Refused,
            tally.Alone,
            ownedKeys,
            tally.Forgotten
        )
        {
            IsFull = _eachMinute.HasAllowed(limit.Name),
        };
    }

    [LoggerMessage(
        401,
        LogLevel.Warning,
        "{Instance} has not answered a request for permits in time. Until it does, this instance allows its local quota of the rate limits that are counted there, so a key can exceed its limit. Unless that instance has crashed, check its load and the network"
    )]
    private static partial void OwnerIsSilent(ILogger logger, NodeIdentity instance);

    [LoggerMessage(
        402,
        LogLevel.Warning,
        "The rate limit {Name} has more than MaxKeys ({MaxKeys}) keys at this instance, so those that are furthest from their limit are forgotten. If this is no flood, raise MaxKeys in AddClusterRateLimits"
    )]
    private static partial void TableIsFull(ILogger logger, string name, int maxKeys);

    private sealed class Tally(LocalLimit limit, MemberTags tags)
    {
        public LocalLimit Limit => limit;

        public MemberTags Tags => tags;

        public long Alone { get; set; }

        public long Forgotten { get; set; }
    }

    private sealed class Instruments
    {
        public ObservedSet<Tally> Tallies { get; } = new();

        public Instruments(Meter meter)
        {
            Observe("granted", "{request}", "Requests that a rate limit has granted here.", one =>
                one.Limit.Granted
            );
            Observe("refused", "{request}", "Requests that a rate limit has refused here.", one =>
                one.Limit.Refused
            );
            Observe(
                "shared",
                "{request}",
                "Requests that this instance has decided by its local quota, without the owner of their key.",
                one => one.Alone
            );
            Observe(
                "forgotten",
                "{key}",
                "Counts that were lost here, because their limit has too many keys.",
                one => one.Forgotten
            );

            void Observe(string name, string unit, string description, Func<Tally, long> read) =>
                meter.CreateObservableCounter(
                    $"swim.ratelimit.{name}",
                    Tallies.Measure(read),
                    unit,
                    description
                );
        }
    }
}
