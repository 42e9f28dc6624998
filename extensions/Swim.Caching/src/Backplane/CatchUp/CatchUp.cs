using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// R21.4: an instance that has just joined, or has stalled, fetches the removals that were not sent to it. So it need not clear its memory,
/// and it also gets those of an instance that never knew it: a tool that has come and gone, or one that has left and finishes its requests.
/// </summary>
/// <param name="memory">Gets the removals.</param>
/// <param name="refused">Is called with an instance that has not answered.</param>
/// <param name="caughtUp">Is called when this instance has all removals from before a time.</param>
internal sealed class CatchUp(
    IExtensionEffects effects,
    CacheInstances instances,
    TrustedMemory memory,
    Action<NodeIdentity> refused,
    Action<long> caughtUp
)
{
    /// <summary>A request is at most this long under way, so it asks for that much more.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private const int MaxEnded = 1024;

    // An instance that appears this long after the first catch-up was behind a partition, whose end clears the memory anyway.
    private static readonly TimeSpan MaxJoinTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(1);

    // The instances whose end this one has dealt with, and when. Asking for their removals could only cause another clearing.
    private readonly Dictionary<NodeIdentity, long> _ended = [];

    private FirstCatchUp? _first;

    public bool IsDue { get; set; } = true;

    public bool IsUnderWay { get; private set; }

    /// <summary>Whether the first one has succeeded, and has missed no instance so far.</summary>
    public bool HasCaughtUp { get; private set; }

    /// <summary>
    /// Whether it could miss instances whose metadata has not arrived. The time is limited, because a member without a name, tags or a job
    /// never sends any.
    /// </summary>
    public bool IsPremature => Trust.Now < MaxJoinTime.Ticks && effects.View.AwaitsMetadata;

    private Trust Trust => memory.Trust;

    /// <summary>Others may not have known this instance for a while, so they neither sent to it nor waited for it.</summary>
    public void Require()
    {
        IsDue = true;
        Trust.KnownSince = null;
    }

    /// <summary>
    /// The first catch-up can ask only the instances whose metadata has arrived. If an instance appears later that was running then, its
    /// earlier removals are still missing, and no mark shows that.
    /// </summary>
    public void RequireIfIncomplete()
    {
        if (HasMissedInstance())
        {
            HasCaughtUp = false;
            IsDue = true;
        }
    }

    /// <summary>This instance has dealt with the end of another.</summary>
    public void NoteEnded(NodeIdentity instance) => _ended[instance] = Trust.Now;

    public void DropOld()
    {
        foreach (var (instance, at) in _ended)
        {
            if (Trust.ConfirmedAt - at > (2 * Timeout).Ticks || _ended.Count > MaxEnded)
            {
                _ended.Remove(instance);
            }
        }
    }

    /// <summary>Asks all other instances. If each of them answers, this one has all removals from before that time.</summary>
    /// <param name="quiet">The absent instances that have removed nothing until then (R24.4).</param>
    public void Begin(long time, IEnumerable<NodeIdentity> quiet)
    {
        var others = instances.Others;
        _first ??= new FirstCatchUp(Trust.Now, effects.Now.TimeOfDay);

        // The first one reaches back to the start of this instance, from which its clock counts.
        var age = TimeSpan.FromTicks(HasCaughtUp ? Trust.Now - Trust.ConfirmedAt : Trust.Now) + Timeout;
        var heard = others
            .Union(_ended.Keys)
            .Union(quiet)
            .Append(instances.Snapshot.Identity)
            .Select(one => $"{one}")
            .ToHashSet();
        var answers = new List<(NodeIdentity Other, ReadOnlyMemory<byte>? Reply)>();
        IsUnderWay = true;
        IsDue = false;

        foreach (var other in others)
        {
            // An instance sends its own removals only from the moment at which it knows this one.
            var needless = HasCaughtUp ? heard : heard.Except([other.ToString()]).ToHashSet();
            var request = CacheMessages.Write(new CatchUpRequest(age, needless));
            effects.Call(other, request, Timeout, result => Answered(other, result.Reply));
        }

        if (others.Count == 0)
        {
            EndIfAnswered();
        }

        void Answered(NodeIdentity other, ReadOnlyMemory<byte>? reply)
        {
            answers.Add((other, reply));
            EndIfAnswered();
        }

        // Replies overtake the queue of the subscription, so a last call to this instance itself waits for the marks that are in it.
        void EndIfAnswered()
        {
            if (answers.Count == others.Count && instances.HasChannels)
            {
                var self = instances.Snapshot.Identity;
                effects.Call(self, CacheMessages.Confirm, Timeout, result => Answered(self, result.Reply));
            }
            else if (answers.Count >= others.Count)
            {
                EndCatchUp(time, answers);
            }
        }
    }

    private void EndCatchUp(long time, List<(NodeIdentity Other, ReadOnlyMemory<byte>? Reply)> answers)
    {
        IsUnderWay = false;
        IsDue |= answers.Exists(answer => answer.Reply is null);

        // The next step asks again, and gets these removals once more.
        if (IsDue)
        {
            answers.FindAll(answer => answer.Reply is null).ForEach(answer => refused(answer.Other));
            return;
        }

        foreach (var (other, reply) in answers)
        {
            memory.Apply(CacheMessages.ReadRemovals(reply!.Value.Span) ?? [Removal.All], other);
        }

        if (!HasCaughtUp)
        {
            _first!.Asked.UnionWith(answers.Select(answer => answer.Other));
        }

        Trust.KnownSince ??= time;
        HasCaughtUp = true;
        caughtUp(time);
    }

    private bool HasMissedInstance() =>
        _first is { } first
        && Trust.Now - first.At < MaxJoinTime.Ticks
        && instances.Others.Exists(other => !first.Asked.Contains(other) && first.WasRunning(other));

    /// <param name="At">When it began.</param>
    /// <param name="TimeOfDay">The same by the clock, with which the generations of other instances compare.</param>
    private sealed record FirstCatchUp(long At, DateTimeOffset TimeOfDay)
    {
        /// <summary>The instances that have answered with their own removals.</summary>
        public HashSet<NodeIdentity> Asked { get; } = [];

        /// <summary>A generation is the time of a process's start, in microseconds since 1970.</summary>
        public bool WasRunning(NodeIdentity other) =>
            other.Generation <= (TimeOfDay + ClockTolerance - DateTimeOffset.UnixEpoch).TotalMicroseconds;
    }
}
