using Microsoft.Extensions.Caching.Memory;
using Swim.Caching;

namespace Swim.Features.Tests;

/// <summary>Writes each callback of the instance that reads a traced cache, with the state that the callback has left.</summary>
internal sealed class TracedReader
{
    private readonly VirtualCache _cache;
    private readonly TracedSenders _senders;
    private readonly StepTrace _trace;
    private readonly CacheKeeper _keeper;
    private readonly Absences _absences;
    private readonly CatchUp _catchUp;
    private readonly MemoryCache _memory;
    private readonly Func<long> _now;
    private readonly Dictionary<NodeIdentity, (byte[] Payload, Task<ReadOnlyMemory<byte>> Reply)> _requests =
    [];
    private SwimMessage? _taken;
    private Signs _before;
    private string _seen = "";
    private long _keyExpiredAt;
    private bool _isLoading;

    public TracedReader(VirtualCache cache, TracedSenders senders, StepTrace trace)
    {
        (_cache, _senders, _trace, _keeper) = (cache, senders, trace, cache.Backplane.Driver.Shared);
        _absences = Private.Read<Absences>(_keeper, "_absences");
        _catchUp = Private.Read<CatchUp>(_keeper, "_catchUp");
        _memory = Private.Read<GuardedMemory>(cache.Memory, "_guarded").Inner;
        var startedAt = cache.Process.Now.Ticks - Trust.Now;
        _now = () => cache.Process.Now.Ticks - startedAt;
        _before = ReadSigns();
        var topic = WatchedTopic.Of(cache.Backplane.Driver);
        topic.Taken = message => _taken = message;
        topic.Called = NoteCall;
        LockWatch.Install(cache.Backplane.Driver, Look);
        senders.IsRequest = IsRequest;
        senders.StartClock();
    }

    private Trust Trust => _keeper.Memory.Trust;

    private long CompleteAt => Math.Max(Math.Max(Trust.ConfirmedAt, Trust.ClearedAt), _keyExpiredAt);

    private int[] Value => _memory.TryGetValue(TracedSenders.Key, out var value) ? [(int)value!] : [];

    /// <summary>Writes the callback that has just ended. A change without a step is a line "Rest", which the model refuses.</summary>
    public void Look()
    {
        var (before, now, taken) = (_before, ReadSigns(), _taken);
        (_before, _taken) = (now, null);

        if (taken is not null && KindOf(taken) is { } kind)
        {
            Add("Handle", new { kind, from = _senders.NumberOf(taken.Sender) });
        }
        else if (before.IsCatchingUp && !now.IsCatchingUp)
        {
            Add("EndCatchUp", Answers());
            _requests.Clear();
        }
        else if (before.StepAt != now.StepAt || before.IsReady != now.IsReady)
        {
            var unconfirmed = Math.Min(
                _cache.Backplane.Driver.Topic.UnconfirmedTime.Ticks,
                TracedCacheWorkload.MaxAge
            );
            var forgotten = before.Ended.Except(now.Ended);
            var argument = new
            {
                isReady = now.IsReady,
                unconfirmed,
                forgotten,
                repeatsFirst = before.HasCaughtUp && !now.HasCaughtUp,
                sinceStart = Age(_now()),
            };
            Add("Step", argument, hasAsked: now.IsCatchingUp && !before.IsCatchingUp);
        }
        else if (before.Rest != now.Rest)
        {
            Add("Rest");
        }
    }

    /// <summary>Reads the key. After a miss it loads the value, which takes that long. The model has one load at a time.</summary>
    public void Read(double loadSeconds)
    {
        var expiries = _cache.Expiries;
        var isHit = _cache.Has(TracedSenders.Key);
        var expires = _cache.Expiries > expiries;
        _keyExpiredAt = expires ? _now() : _keyExpiredAt;
        Add("Read", new { expires });

        if (!isHit && !_isLoading)
        {
            var entry = _cache.BeginLoad(TracedSenders.Key).SetValue(_senders.Value);
            _isLoading = true;
            Add("BeginLoad");
            _cache.Later(() => Store(entry), loadSeconds);
        }
    }

    private static string? KindOf(SwimMessage message) =>
        message.Kind switch
        {
            SwimMessageKind.Message => RemovesAll(CacheMessages.ReadBatch(message.Payload.Span, out _)!)
                ? "gap"
                : "removal",
            SwimMessageKind.Gap => "gap",
            SwimMessageKind.Farewell => "farewell",
            SwimMessageKind.Vanished => message.HasSenderEnded ? "ended" : "vanished",
            _ => null,
        };

    private static bool RemovesAll(List<Removal> removals) =>
        removals.Exists(removal => removal.Kind == RemovalKind.All);

    private void Store(ICacheEntry entry)
    {
        entry.Dispose();
        _isLoading = false;
        Add("EndLoad");
    }

    private void NoteCall(NodeIdentity to, ReadOnlyMemory<byte> payload, Task<ReadOnlyMemory<byte>> reply) =>
        _requests[to] = (payload.ToArray(), reply);

    private bool IsRequest(NodeIdentity sender, SwimMessage call) =>
        call.Sender == _cache.Snapshot.Identity
        && _requests.TryGetValue(sender, out var request)
        && call.Payload.Span.SequenceEqual(request.Payload);

    private object Answers()
    {
        var replies = _requests.Values.Select(request => request.Reply).ToList();
        var received = replies.FindAll(reply => reply.IsCompletedSuccessfully);
        var removals = received.SelectMany(reply => CacheMessages.ReadRemovals(reply.Result.Span)!).ToList();
        return new
        {
            hasFailed = received.Count < replies.Count,
            hasRemoval = removals.Count > 0,
            removesAll = RemovesAll(removals),
        };
    }

    private IEnumerable<object> Requests() =>
        from call in _requests
        let request = CacheMessages.ReadCatchUp(call.Value.Payload)
        where request is not null
        orderby _senders.NumberOf(call.Key)
        select new
        {
            to = _senders.NumberOf(call.Key),
            since = Age((request.Age - CatchUp.Timeout).Ticks),
            wanted = _senders.NumbersOrUnstarted(request.Needs),
        };

    private static long Age(long ticks) => Math.Min(ticks, TracedCacheWorkload.MaxAge);

    private void Add(string op, object? argument = null, bool hasAsked = false)
    {
        AddView();
        _senders.AddLine("reader", op, argument);
        _trace.Show(State());
        _trace.Show(
            new
            {
                complete = Age(_now() - CompleteAt),
                confirmed = Age(_now() - Trust.ConfirmedAt),
                isMemoryOff = _cache.Backplane.IsMemoryOff,
                requests = hasAsked ? Requests() : [],
            }
        );
        _before = ReadSigns();
    }

    /// <summary>Writes what membership and the channels tell the reader, if that has changed.</summary>
    private void AddView()
    {
        var (snapshot, receivers) = (_cache.Snapshot, _cache.Others);
        var view = new
        {
            heard = _senders.Numbers(one =>
                receivers.Contains(one) && snapshot.GetMetadata(one).Tags.ContainsKey(VirtualCache.Topic)
            ),
            active = _senders.Numbers(one => snapshot.StandingOf(one) == Standing.Active),
            replaced = _senders.Numbers(one => snapshot.StandingOf(one) == Standing.Replaced),
            left = _senders.Numbers(one => snapshot.StandingOf(one) == Standing.Left),
        };

        if (StepTrace.ToText(view) is var text && text != _seen)
        {
            _seen = text;
            _senders.AddLine("member", "See", view);
        }
    }

    private int[] Ended() =>
        _senders.Numbers(Private.Read<Dictionary<NodeIdentity, long>>(_catchUp, "_ended").ContainsKey);

    /// <summary>The fields that do not change with time alone.</summary>
    private object State() =>
        new
        {
            value = Value,
            absent = _senders.Numbers(_absences.Instances.Contains),
            writtenOff = _senders.Numbers(
                Private.Read<List<NodeIdentity>>(_absences, "_writtenOff").Contains
            ),
            owesClearing = Private.Read<bool>(_absences, "_hasEnded"),
            isDue = _catchUp.IsDue,
            isCatchingUp = _catchUp.IsUnderWay,
            hasCaughtUp = _catchUp.HasCaughtUp,
            ended = Ended(),
        };

    private Signs ReadSigns() =>
        new(
            Private.Read<long>(_keeper, "_stepAt"),
            _keeper.Sender.IsReady,
            _catchUp.IsUnderWay,
            _catchUp.HasCaughtUp,
            Ended(),
            $"{StepTrace.ToText(State())} {CompleteAt} {Trust.ConfirmedAt}"
        );

    /// <summary>The values by which the trace tells which step of the model a callback was.</summary>
    private sealed record Signs(
        long StepAt,
        bool IsReady,
        bool IsCatchingUp,
        bool HasCaughtUp,
        int[] Ended,
        string Rest
    );
}
