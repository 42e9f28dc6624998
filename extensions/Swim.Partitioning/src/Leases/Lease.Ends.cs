using Swim.Host;

namespace Swim.Partitioning;

/// <content>Which members are gone, what that does to a promise, and how a false end is undone (R22.1, R22.2, R22.9).</content>
internal sealed partial class Lease
{
    // A holder whose end is forged needs a moment to notice that, or to be heard.
    private const long TimeAfterEnd = Second;

    // When this member learned that of each voter, and of the member that has its promise.
    private readonly Dictionary<NodeIdentity, long> _left = [];
    private readonly Dictionary<NodeIdentity, long> _ended = [];

    // A promise that this member has given up before its time, because its holder seemed to have ended.
    private Promise? _cutShort;

    /// <summary>A node can be disposed while its process continues. So a holder that has left without a release may still be ending its run.</summary>
    private long EndOf(Promise promise)
    {
        var timeToStop = _left.ContainsKey(promise.To)
            ? Math.Max(TimeAfterEnd, settings.SettleTime.Ticks)
            : TimeAfterEnd;
        return _ended.TryGetValue(promise.To, out var at)
            ? Math.Min(promise.Until, at + timeToStop)
            : promise.Until;
    }

    /// <summary>Another member's report does not count against a process that this one hears.</summary>
    private void NoteEnded(NodeIdentity member)
    {
        if (member != Self && !_ended.ContainsKey(member) && IsOfInterest(member) && !IsHeard(member))
        {
            _ended[member] = _now;
        }
    }

    private bool IsHeard(NodeIdentity member) => effects.StateOf(member).IsHeard;

    private void NoteWhoIsGone()
    {
        _cutShort = _now < _cutShort?.Until ? _cutShort : null;

        foreach (var member in _ended.Keys.Where(IsHeard).ToList())
        {
            Revive(member);
        }

        foreach (var member in OfInterest())
        {
            if (Members.IsReplaced(member))
            {
                NoteEnded(member);
            }
            else if (Members.HasLeft(member))
            {
                _left.TryAdd(member, _now);
            }
        }

        foreach (var member in _left.Keys.Concat(_ended.Keys).Where(one => !IsOfInterest(one)).ToList())
        {
            _left.Remove(member);
            _ended.Remove(member);
        }

        _stopping.IntersectWith(Members.Active);
    }

    /// <summary>R22.9: a process that was taken for ended is heard. Its lease may still run, so the promise to it binds again.</summary>
    private void Revive(NodeIdentity member)
    {
        _ended.Remove(member);

        if (_cutShort?.To == member)
        {
            Lose("its former holder has not ended after all");
            _promise = _cutShort;
            _cutShort = null;
        }
    }

    private bool IsGone(NodeIdentity member) => _left.ContainsKey(member) || _ended.ContainsKey(member);

    private long GoneAt(NodeIdentity member) =>
        Math.Min(
            _left.GetValueOrDefault(member, long.MaxValue),
            _ended.GetValueOrDefault(member, long.MaxValue)
        );

    private bool IsOfInterest(NodeIdentity member) => OfInterest().Contains(member);

    private IEnumerable<NodeIdentity> OfInterest() =>
        (_electorate?.Members() ?? [])
            .Concat(_seen)
            .Concat(_strangers)
            .Concat(new[] { _promise?.To, _cutShort?.To, _heard?.Member }.OfType<NodeIdentity>());
}
