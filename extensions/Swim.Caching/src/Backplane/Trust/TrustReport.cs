using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Caching;

/// <summary>Tells the log, the gauge and the dashboard whether the memory of a cache is trusted.</summary>
/// <param name="options">The options of the cache.</param>
/// <param name="whyUnconfirmed">Returns why removals are not confirmed, as the end of a sentence.</param>
internal sealed class TrustReport(
    IExtensionEffects effects,
    TrustedMemory memory,
    Absences absences,
    ClusterCacheOptions options,
    Func<string> whyUnconfirmed,
    ILogger logger
)
{
    // The processes that the last warning has asked an operator to remove.
    private NodeIdentity[] _named = [];
    private bool _hasWarned;
    private bool _wasLate;
    private bool _wasTrusted;

    // When the cache first knew another member, by the time of its trust.
    private long? _metAt;

    private string Topic => effects.Topic.Name;

    public CacheReport Read(bool isStopped)
    {
        var doubt = _hasWarned || isStopped ? whyUnconfirmed() : null;
        var asksForRemoval = _hasWarned && !isStopped && absences.AwaitingRemoval.Length > 0;
        return memory.History.Report(Topic, memory.Metrics.IsTrusted && !isStopped, doubt, asksForRemoval);
    }

    /// <param name="isComplete">Whether the cache has caught up, and no instance is absent.</param>
    public void Update(bool isComplete)
    {
        var metrics = memory.Metrics;
        var snapshot = effects.View.Snapshot!;
        var isLate = memory.Trust.Now - memory.Trust.ConfirmedAt >= options.MaxStaleTime.Ticks;
        metrics.IsTrusted = isComplete && !isLate;
        _wasTrusted |= metrics.IsTrusted;

        // One late step is no problem, because the member may just have started, or the clock may have jumped.
        var staysLate = isLate && _wasLate;
        _wasLate = isLate;
        var isNews = staysLate && (!_hasWarned || absences.AwaitingRemoval.Except(_named).Any());

        // A member logs by itself why it does not join. After the join, its first confirmation may take as long as any other.
        _metAt ??= snapshot.Members.Count > 0 ? memory.Trust.Now : null;
        var hasHadTime = _wasTrusted || memory.Trust.Now - _metAt >= options.MaxStaleTime.Ticks;

        if (isNews && !snapshot.HasLeft && hasHadTime)
        {
            _hasWarned = true;
            _named = absences.AwaitingRemoval;
            var effect = options.WaitForAllInstances
                ? "are not used (WaitForAllInstances)"
                : $"expire after {options.MaxStaleTime.TotalSeconds} s (MaxStaleTime)";
            CacheLog.Distrusted(logger, Topic, effect, whyUnconfirmed());
        }
        else if (metrics.IsTrusted && _hasWarned)
        {
            _hasWarned = false;
            CacheLog.Trusted(logger, Topic);
        }
    }
}
