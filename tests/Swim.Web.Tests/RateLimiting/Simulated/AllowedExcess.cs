using Swim.Partitioning;
using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>
/// The bound of R27.4 for one key. It depends only on what has happened to the instances that can have owned that key, so a fault elsewhere
/// allows no further permit.
/// </summary>
internal sealed class AllowedExcess(FaultRun run)
{
    // Instances that start or stop within this time may not know of each other.
    private const double NewsSeconds = 2;

    // The longest time after a start or a stop until a count has reached its new owner.
    private const double HandoverSeconds = 3;

    // After a fault the channels may first have to connect again.
    private const double RecoverySeconds = 10;

    public int Of(LimitKey key, int limit, double from, double to)
    {
        var since = from - HandoverSeconds;
        var ranked = run
            .Fleet.All.Where(one => one.StartedAt <= to && (!(one.EndedAt < since) || IsDisturbed(one, one)))
            .OrderByDescending(one => KeyHash.Of(LimitPeer.IdOf(one.Identity) ^ (ulong)key.Shard).Value)
            .ToList();
        var owners = ranked.SelectMany(OwnersFor).Distinct().ToList();
        var disturbed = owners.FindAll(owner => ranked.Exists(other => IsDisturbed(owner, other)));
        var further = Math.Min(
            owners.Count(one => disturbed.Contains(one) || ChangesBesideAnother(one)),
            owners.Count - 1
        );
        var usesQuotas =
            disturbed.Count > 0 || owners.Exists(owner => ranked.Exists(one => MayMiss(one, owner)));
        return (Math.Min(further, MostInOneFault(since)) * limit) + (usesQuotas ? limit + ranked.Count : 0);

        bool IsDisturbed(VirtualProcess one, VirtualProcess other) =>
            run
                .Timeline.Between(one, other, run.Scenario.HasTimes ? since : from - RecoverySeconds, to)
                .Any();

        IEnumerable<double> ChangesOf(VirtualProcess one) =>
            new[] { one.StartedAt, one.StoppingSince }
                .OfType<double>()
                .Where(time => time >= since && time <= to);

        // An instance asks the first owner in the key's ranking that it can reach, and that has neither started nor stopped meanwhile.
        IEnumerable<VirtualProcess> OwnersFor(VirtualProcess asker) =>
            ranked.Take(
                1
                    + ranked
                        .TakeWhile(one =>
                            ChangesOf(one).Any()
                            || one.StoppingSince < since
                            || one.EndedAt <= to
                            || (one != asker && IsDisturbed(asker, one))
                        )
                        .Count()
            );

        bool ChangesBesideAnother(VirtualProcess one) =>
            ChangesOf(one)
                .Any(time =>
                    ranked.SelectMany(ChangesOf).Count(other => Math.Abs(other - time) < NewsSeconds) > 1
                );

        // An instance that stops hears late of an owner that starts or stops, and falls back on its local quota meanwhile.
        bool MayMiss(VirtualProcess stopping, VirtualProcess owner) =>
            stopping != owner
            && stopping.StoppingSince is { } stop
            && (
                ChangesOf(owner).Any(time => time > stop - NewsSeconds && !(time > stopping.EndedAt))
                || (
                    !(stopping.EndedAt < owner.StartedAt)
                    && run.Fleet.MayMissNewcomer(
                        stopping,
                        owner,
                        Math.Max(from, Math.Max(owner.StartedAt, stop))
                    )
                )
            );
    }

    /// <summary>Returns how many further limits a single fault may grant, by the table of failures in <c>docs/rate-limits.md</c>.</summary>
    private int MostInOneFault(double from) =>
        run.OnlyFault switch
        {
            null or { Harm: Harm.Replacement } => int.MaxValue,
            _ when from < run.Fleet.FormedAt => int.MaxValue,
            { } crash when crash.Harm.HasFlag(Harm.Crash) => 1,
            { Seconds: > 4 } split when split.Harm.HasFlag(Harm.Silence) => split.Victims is []
                ? int.MaxValue
                : 1,
            _ => 0,
        };
}
