namespace Swim.Partitioning;

/// <summary>
/// Decides under which key a job keeps one of its states. The plain key is among the application's keys, and stays in use only because members of earlier
/// releases read it. If the application stores a value under the plain key, the state moves to a reserved key. If a member that did not know of the value yet
/// has overwritten it, the application's value is restored.
/// </summary>
/// <param name="isOwn">Tells a state of the job from a value of the application.</param>
/// <param name="maxRestorations">How often the same value of the application is restored.</param>
/// <param name="effects">The effects of the job.</param>
internal sealed class YieldingKey(
    Func<ReadOnlyMemory<byte>, bool> isOwn,
    int maxRestorations,
    IJobEffects effects
)
{
    // What the plain key held in the last step; null if it had no value.
    private ReadOnlyMemory<byte>? _plain;

    // The last value of the application, and how often this member has written it again.
    private ReadOnlyMemory<byte> _foreign;
    private int _restorations;

    /// <summary>Whether the application has used the plain key, as this member or another has seen.</summary>
    public bool HasMoved { get; private set; }

    /// <summary>Whether the plain key holds a state of the job.</summary>
    public bool IsPlainOwn { get; private set; }

    private bool IsPlainForeign => _plain is not null && !IsPlainOwn;

    public void Read(SwimSnapshot<NodeIdentity> snapshot, string plainKey, string reservedKey)
    {
        HasMoved |= snapshot.TryGetState(reservedKey, out _);

        if (!snapshot.TryGetState(plainKey, out var plain))
        {
            (_plain, IsPlainOwn, _restorations) = (null, false, 0);
            return;
        }

        if (_plain?.Span.SequenceEqual(plain.Span) == true)
        {
            return;
        }

        var wasForeign = IsPlainForeign;
        (_plain, IsPlainOwn) = (plain, isOwn(plain));

        if (IsPlainForeign)
        {
            _restorations = plain.Span.SequenceEqual(_foreign.Span) ? _restorations : 0;
            (_foreign, HasMoved) = (plain, true);
        }
        else if (wasForeign && _restorations++ < maxRestorations)
        {
            effects.Publish(plainKey, _foreign.ToArray(), isOwn);
        }
    }
}
