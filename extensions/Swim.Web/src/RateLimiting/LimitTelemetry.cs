using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>The metrics and the log of the rate limiters. Neither names keys, which are often addresses or users.</summary>
internal sealed partial class LimitTelemetry
{
    private const long LogPeriod = TimeSpan.TicksPerMinute;

    private readonly IExtensionEffects _effects;
    private readonly ILogger _logger;
    private readonly Instruments _instruments;
    private readonly Dictionary<ulong, Tally> _tallies = [];
    private long? _aloneLoggedAt;

    public LimitTelemetry(IExtensionEffects effects, ILogger logger)
    {
        _effects = effects;
        _logger = effects.Member.CreateLogger(logger);
        _instruments = effects.Member.Meter.GetOrAdd(meter => new Instruments(meter));
    }

    private long Now => _effects.Now.Ticks;

    public void Add(LocalLimit limit)
    {
        var tally = new Tally(limit, _effects.Member.Meter.Tags([new("swim.ratelimit.name", limit.Name)]));
        _tallies[limit.Table] = tally;
        ImmutableInterlocked.Update(ref _instruments.Tallies, all => all.Add(tally));
    }

    public void Stop() =>
        ImmutableInterlocked.Update(ref _instruments.Tallies, all => all.RemoveRange(_tallies.Values));

    public void DecidedAlone(LocalLimit limit, LimitPeer? owner)
    {
        _tallies[limit.Table].Alone++;

        if (owner?.Link is not null && !(Now < _aloneLoggedAt + LogPeriod))
        {
            _aloneLoggedAt = Now;
            OwnerIsSilent(_logger, owner.Identity);
        }
    }

    /// <summary>The owner has granted the permits of an attempt that could not wait for them, and no request has taken its place.</summary>
    public void AttemptFailedEarly(LocalLimit limit)
    {
        var tally = _tallies[limit.Table];

        if (!tally.HasLoggedAttempt)
        {
            tally.HasLoggedAttempt = true;
            AttemptCouldNotWait(_logger, limit.Name);
        }
    }

    /// <summary>An instance counts for limits of which it has had no request yet. It cannot name these, and so leaves them out.</summary>
    public void Forgot(ulong table, int maxKeys)
    {
        if (!_tallies.TryGetValue(table, out var tally))
        {
            return;
        }

        tally.Forgotten++;

        if (!(Now < tally.FullLoggedAt + LogPeriod))
        {
            tally.FullLoggedAt = Now;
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
            IsFull = Now < tally.FullLoggedAt + LogPeriod,
        };
    }

    [LoggerMessage(
        401,
        LogLevel.Warning,
        "{Instance} has not answered a request for permits in time. Until it does, this instance allows its share of the rate limits that are counted there"
    )]
    private static partial void OwnerIsSilent(ILogger logger, NodeIdentity instance);

    [LoggerMessage(
        402,
        LogLevel.Warning,
        "The rate limit {Name} has more than MaxKeys ({MaxKeys}) keys at this instance, so those that are furthest from their limit are forgotten. If this is no flood, raise MaxKeys in AddClusterRateLimits"
    )]
    private static partial void TableIsFull(ILogger logger, string name, int maxKeys);

    [LoggerMessage(
        404,
        LogLevel.Warning,
        "AttemptAcquire has failed at the rate limit {Name} although permits were free, because another instance counts the key and an attempt does not wait for its answer. Call AcquireAsync, or set BlockForOwner in AddClusterRateLimits"
    )]
    private static partial void AttemptCouldNotWait(ILogger logger, string name);

    private sealed class Tally(LocalLimit limit, MemberTags tags)
    {
        public LocalLimit Limit => limit;

        public MemberTags Tags => tags;

        public long Alone { get; set; }

        public long Forgotten { get; set; }

        public long? FullLoggedAt { get; set; }

        public bool HasLoggedAttempt { get; set; }
    }

    /// <summary>They are read at collection, so a request pays for no listener.</summary>
    private sealed class Instruments
    {
        public ImmutableList<Tally> Tallies = [];

        public Instruments(Meter meter)
        {
            Observe(
                "granted",
                "{request}",
                "Requests that a rate limit has granted here.",
                one => one.Limit.Granted
            );
            Observe(
                "refused",
                "{request}",
                "Requests that a rate limit has refused here.",
                one => one.Limit.Refused
            );
            Observe(
                "shared",
                "{request}",
                "Requests that this instance has decided by its share, without the owner of their key.",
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
                    () => Tallies.Select(one => new Measurement<long>(read(one), one.Tags.All)),
                    unit,
                    description
                );
        }
    }
}
