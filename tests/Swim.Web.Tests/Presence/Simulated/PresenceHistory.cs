using Swim.Web;

namespace Swim.Web.Tests.Simulated;

/// <summary>Knows when each user really was in each group, and judges what the instances say of that.</summary>
/// <param name="now">The time in seconds.</param>
internal sealed class PresenceHistory(Func<double> now)
{
    public const double LeaveDelay = 5;

    // A healthy cluster tells all instances of a change within this time. A new instance takes longest, because gossip must spread it.
    private const double Spread = 2;

    // The longest time until a user is shown as offline, even if the user's instance is lost.
    private const double LossSeconds = 18;

    private readonly Dictionary<(string Group, string User), List<Stay>> _stays = [];
    private readonly Dictionary<object, HashSet<(string Group, string User)>> _told = [];

    /// <summary>The first broken promise; null if there is none.</summary>
    public string? Fault { get; private set; }

    /// <summary>How often an instance had to show a user, and did.</summary>
    public int Kept { get; private set; }

    /// <summary>How often an instance did not have to show a user who was there, because of a fault between the two instances.</summary>
    public int LeftOpen { get; private set; }

    /// <summary>Whether an instance may not know yet how a stay at another instance stands.</summary>
    public Func<object, Stay, bool> MayLag { get; init; } = (_, _) => false;

    /// <summary>Whether an instance may keep users even beyond the time for a lost instance.</summary>
    public Func<object, bool> MayKeepUsers { get; init; } = _ => false;

    public Stay Begin(object instance, string group, string user, string? data)
    {
        var stay = new Stay(instance, now(), data);
        _stays.TryAdd((group, user), []);
        _stays[(group, user)].Add(stay);
        return stay;
    }

    /// <summary>
    /// Checks a reported change. Joins and leaves must alternate under any fault. Without a fault, only a user who has stayed away may leave.
    /// </summary>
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

        if (!fits)
        {
            Fault ??= $"A change is reported out of turn at {instance}: {change}.";
        }
        else if (
            change.Kind == SwimPresenceChangeKind.Left
            && _stays[key].Exists(stay => IsSurelyShown(stay) && !MayLag(instance, stay))
        )
        {
            Fault ??= $"A user flickers at {instance}: {key}.";
        }
    }

    /// <summary>Judges what a ready instance shows now.</summary>
    public void Check(object instance, Func<string, string, SwimPresentUser?> find)
    {
        foreach (var (key, stays) in _stays)
        {
            var shown = find(key.User, key.Group);
            var isTold = _told.GetValueOrDefault(instance)?.Contains(key) ?? false;
            var fault =
                shown is not null != isTold
                    ? "It shows a user otherwise than it has reported"
                    : BrokenUnderAnyFault(instance, shown, stays)
                        ?? BrokenOnSoundPath(instance, shown, key.User, stays);

            if (fault is not null)
            {
                Fault ??= $"{fault}: {key} at {instance}.";
            }
        }
    }

    private string? BrokenUnderAnyFault(object instance, SwimPresentUser? shown, List<Stay> stays)
    {
        if (shown is null)
        {
            return stays.Exists(stay => stay.EndedAt > now() && stay.Instance == instance)
                ? "It lacks its own user"
                : null;
        }

        var isLongGone = stays.TrueForAll(stay => stay.EndedAt < now() - LossSeconds);
        return isLongGone && !MayKeepUsers(instance) ? "It keeps a user who is long gone" : null;
    }

    private string? BrokenOnSoundPath(object instance, SwimPresentUser? shown, string user, List<Stay> stays)
    {
        var isPromised = stays.Exists(stay => IsSurelyShown(stay) && !MayLag(instance, stay));
        LeftOpen += !isPromised && stays.Exists(IsSurelyShown) ? 1 : 0;

        if (shown is null)
        {
            return isPromised ? "It lacks a user" : null;
        }

        Kept += isPromised ? 1 : 0;

        if (!stays.Exists(stay => stay.EndedAt > now() - LeaveDelay - Spread || MayLag(instance, stay)))
        {
            return "It still shows a user";
        }

        var open = stays.FindAll(stay => stay.EndedAt > now());
        var expected = new SwimPresentUser(
            user,
            open.Count,
            open.FindLast(stay => stay.Data is not null)?.Data
        );
        return
            open.Count > 0
            && shown != expected
            && stays.TrueForAll(stay => IsSettled(stay) && !MayLag(instance, stay))
            ? $"It has wrong details, {shown} in place of {expected}"
            : null;
    }

    /// <summary>Whether instances must show a stay now. A stay that is shorter than the time to spread may be missed altogether.</summary>
    private bool IsSurelyShown(Stay stay) =>
        Math.Min(stay.EndedAt, now()) - stay.BeganAt > Spread && stay.EndedAt > now() - LeaveDelay + 0.5;

    private bool IsSettled(Stay stay) =>
        now() - (stay.EndedAt > now() ? stay.BeganAt : stay.EndedAt) > Spread;

    /// <summary>The time of one connection in one group.</summary>
    internal sealed class Stay(object instance, double beganAt, string? data)
    {
        public object Instance => instance;
        public double BeganAt => beganAt;
        public string? Data => data;
        public double EndedAt { get; set; } = double.MaxValue;
    }
}
