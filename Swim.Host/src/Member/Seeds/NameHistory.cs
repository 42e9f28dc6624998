using System.Net;

namespace Swim.Host;

/// <summary>
/// R17.12: what one name has resolved to lately. Some name servers answer with a sample of the records, and new records need time to appear, so a single
/// answer does not show which instances may be running.
/// </summary>
internal sealed class NameHistory
{
    /// <summary>How long an address counts after the last answer that had it, and how long a name must be denied to count as missing.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(30);

    // Limits the addresses that were ever listed. At the limit the outdated addresses are forgotten.
    private const int MaxSeen = 4096;

    private readonly Dictionary<IPEndPoint, long> _listedAt = [];
    private readonly HashSet<IPEndPoint> _seen = [];
    private long? _deniedSince;

    public ResolvedSeed Latest { get; private set; } = new([], []);

    /// <summary>The addresses of all answers within <see cref="Memory"/> before the latest answer.</summary>
    public IReadOnlyCollection<IPEndPoint> Recent => _listedAt.Keys;

    /// <summary>Whether the latest answer has an address that no earlier answer had.</summary>
    public bool IsGrowing { get; private set; }

    /// <summary>Whether the name will have been denied for <see cref="Memory"/> at that time, unless an answer changes that.</summary>
    public bool IsMissingAt(long time) => time - _deniedSince >= Memory.Ticks;

    public void Note(ResolvedSeed answer, long now)
    {
        if (_seen.Count > MaxSeen)
        {
            _seen.IntersectWith(Recent);
        }

        Latest = answer;
        IsGrowing = !_seen.IsSupersetOf(answer.EndPoints);
        _seen.UnionWith(answer.EndPoints);
        _deniedSince = answer.Unresolved.Any(name => name.IsMissing) ? _deniedSince ?? now : null;

        foreach (var endPoint in answer.EndPoints)
        {
            _listedAt[endPoint] = now;
        }

        foreach (var (endPoint, _) in _listedAt.Where(one => now - one.Value > Memory.Ticks))
        {
            _listedAt.Remove(endPoint);
        }
    }

    /// <summary>Records that a lookup has had no answer for a whole round, which is no denial.</summary>
    public void NoteOverdue(SeedAddress name)
    {
        var last = Latest is ([], []) ? ResolvedSeed.Failed(name, new TimeoutException()) : Latest;
        Latest = last with
        {
            Unresolved = [.. last.Unresolved.Select(one => one with { IsMissing = false })],
        };
        _deniedSince = null;
    }
}
