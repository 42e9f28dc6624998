using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// R21.4: in a catch-up, an instance that has just joined or has stalled fetches the removals that were not sent to it, so that it need not clear its memory.
/// It also gets the removals of processes that never knew it, such as a short-lived tool, or a member that has left and finishes its requests.
/// </summary>
/// <param name="memory">Gets the removals.</param>
/// <param name="refused">Is called with an instance that has not answered.</param>
/// <param name="caughtUp">Is called with the time before which this instance now has all removals.</param>
internal sealed class CatchUp(
    IExtensionEffects effects,
    CacheInstances instances,
    TrustedMemory memory,
    Action<NodeIdentity> refused,
    Action<long> caughtUp
)
{
    /// <summary>The timeout of a catch-up request. The request reaches back this much further, to cover its time in transit.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    // Limits the entries of _ended.
    private const int MaxEnded = 1024;

    // Limits how long late instances are awaited. An instance that appears later was behind a partition, whose end clears the memory anyway.
    private static readonly TimeSpan MaxJoinTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(1);

    // The instances whose end has been handled, and when. Asking for their removals could only cause another clearing.
    private readonly Dictionary<NodeIdentity, long> _ended = [];

    private FirstCatchUp? _first;

    public bool IsDue { get; set; } = true;

    public bool IsUnderWay { get; private set; }

    /// <summary>Whether the first catch-up has succeeded, and no instance has turned out to be missing from it.</summary>
    public bool HasCaughtUp { get; private set; }

    /// <summary>
    /// Whether a catch-up now could miss instances whose metadata has not arrived. The wait is limited, because the metadata of a member whose syncs are off
    /// may never arrive.
    /// </summary>
    public bool IsPremature => Trust.Now < MaxJoinTime.Ticks && effects.View.AwaitsMetadata;

    private Trust Trust => memory.Trust;

    /// <summary>
    /// Makes a catch-up due, because other instances may not have known this instance for a while, and so neither sent to it nor waited for it.
    /// </summary>
    public void Require()
    {
        IsDue = true;
        Trust.KnownSince = null;
    }

    /// <summary>
    /// Makes a catch-up due if an instance has appeared that was already running at the first catch-up. That catch-up could ask only the instances whose
    /// metadata had arrived, so the earlier removals of the late instance are missing, and no mark shows the loss.
    /// </summary>
    public void RequireIfIncomplete()
    {
        if (Trust.Now - _first?.At < MaxJoinTime.Ticks && instances.Others.Exists(_first!.HasMissed))
        {
            HasCaughtUp = false;
            IsDue = true;
        }
    }

    /// <summary>Records that the end of an instance has been handled, so that no catch-up asks for its removals.</summary>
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

    /// <summary>Asks all other instances for removals. If all answer, this instance has all removals from before <paramref name="time"/>.</summary>
    /// <param name="quiet">The absent instances that the witness shows to have removed nothing until that time (R24.4).</param>
    public void Begin(long time, IEnumerable<NodeIdentity> quiet)
    {
        var others = instances.Others;
        _first ??= new FirstCatchUp(Trust.Now, effects.Now.TimeOfDay);

        // The first catch-up reaches back to the start of this instance, which is time 0 of Trust.Now.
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
            // An instance sends its removals here only once it knows this instance, so the first catch-up asks for the instance's own removals too.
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

        // Replies overtake the subscription's queue, so a last call to this instance itself waits until the queued marks have been handled.
        void EndIfAnswered()
        {
            if (answers.Count == others.Count)
            {
                var self = instances.Snapshot.Identity;
                effects.Call(self, CacheMessages.Confirm, Timeout, result => Answered(self, result.Reply));
            }
            else if (answers.Count > others.Count)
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

    /// <param name="At">When the first catch-up began, by <see cref="Caching.Trust.Now"/>.</param>
    /// <param name="TimeOfDay">The time of day at that point, to compare with the generations of other instances.</param>
    private sealed record FirstCatchUp(long At, DateTimeOffset TimeOfDay)
    {
        /// <summary>The instances that have answered with their own removals.</summary>
        public HashSet<NodeIdentity> Asked { get; } = [];

        /// <summary>Whether an instance had started by then, and was not asked. A generation is the time of a process's start, in microseconds since 1970.</summary>
        public bool HasMissed(NodeIdentity other) =>
            !Asked.Contains(other)
            && other.Generation <= (TimeOfDay + ClockTolerance - DateTimeOffset.UnixEpoch).TotalMicroseconds;
    }
}
