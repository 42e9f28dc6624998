using Swim.Web;

namespace Swim.Host.Tests.Simulated;

/// <summary>Knows when each user really was in each group, and judges what the instances say of that.</summary>
/// <param name="now">The time in seconds.</param>
internal sealed class PresenceHistory(Func<double> now)
{
    public const double LeaveDelay = 5;

    // A healthy cluster tells all instances of a change within this time. A new instance takes longest, because gossip must spread it.
    private const double Spread = 2;

    private readonly Dictionary<(string Group, string User), List<Stay>> _stays = [];
    private readonly Dictionary<object, HashSet<(string Group, string User)>> _told = [];
    private double _troubleUntil;

    /// <summary>The first broken promise; null if there is none.</summary>
    public string? Fault { get; private set; }

    /// <summary>How often an instance had to show a user, and did.</summary>
    public int Kept { get; private set; }

    public bool IsCalm => now() > _troubleUntil;

    public void Trouble(double until) => _troubleUntil = Math.Max(_troubleUntil, until);

    public Stay Begin(object instance, string group, string user, string? data)
    {
        var stay = new Stay(instance, now(), data);
        _stays.TryAdd((group, user), []);
        _stays[(group, user)].Add(stay);
        return stay;
    }

    /// <summary>Joins and leaves take turns in any weather, and in calm weather only a user who has stayed away leaves.</summary>
    public void Told(object instance, SwimPresenceChange change)
    {
        var key = (change.Group ?? "", change.UserId);
        _told.TryAdd(instance, []);
        var fits = change.Kind switch
        {
            SwimPresenceChangeKind.Joined => _told[instance].Add(key) && _stays.ContainsKey(key),
            SwimPresenceChangeKind.Left => _told[instance].Remove(key),
            _ => _told[instance].Contains(key),
        };
        Require(fits, $"{instance} reports {change} out of turn");

        if (fits && IsCalm && change.Kind == SwimPresenceChangeKind.Left)
        {
            Require(!_stays[key].Exists(IsSurelyShown), $"{instance} lets {key} flicker");
        }
    }

    /// <summary>Judges what a ready instance shows now.</summary>
    public void Check(object instance, Func<string, string, SwimPresentUser?> find)
    {
        foreach (var (key, stays) in _stays)
        {
            var shown = find(key.User, key.Group);
            var open = stays.FindAll(stay => stay.EndedAt > now());
            Require(
                shown is not null == (_told.GetValueOrDefault(instance)?.Contains(key) ?? false),
                $"{instance} shows {key} otherwise than it has reported"
            );
            Require(
                shown is not null || !open.Exists(stay => stay.Instance == instance),
                $"{instance} lacks its own {key}"
            );

            if (!IsCalm)
            {
                continue;
            }

            if (stays.Exists(IsSurelyShown))
            {
                Require(shown is not null, $"{instance} lacks {key}");
                Kept++;
            }

            Require(
                shown is null || stays.Exists(stay => stay.EndedAt > now() - LeaveDelay - Spread),
                $"{instance} still shows {key}"
            );

            if (open.Count > 0 && stays.TrueForAll(IsSettled))
            {
                var expected = new SwimPresentUser(
                    key.User,
                    open.Count,
                    open.FindLast(stay => stay.Data is not null)?.Data
                );
                Require(
                    shown == expected,
                    $"{instance} shows {shown} in place of {expected} in '{key.Group}'"
                );
            }
        }
    }

    /// <summary>A stay that is shorter than the time to spread may be missed altogether.</summary>
    private bool IsSurelyShown(Stay stay) =>
        Math.Min(stay.EndedAt, now()) - stay.BeganAt > Spread && stay.EndedAt > now() - LeaveDelay + 0.5;

    private bool IsSettled(Stay stay) =>
        now() - (stay.EndedAt > now() ? stay.BeganAt : stay.EndedAt) > Spread;

    private void Require(bool holds, string fault) => Fault ??= holds ? null : $"At {now():0.000}, {fault}.";

    /// <summary>The time of one connection in one group.</summary>
    internal sealed class Stay(object instance, double beganAt, string? data)
    {
        public object Instance => instance;
        public double BeganAt => beganAt;
        public string? Data => data;
        public double EndedAt { get; set; } = double.MaxValue;
    }
}
