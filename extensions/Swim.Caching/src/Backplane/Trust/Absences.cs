using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// R21.3: tracks the absent instances, which may still be running and removing entries although their removals no longer arrive. An absent instance is silent
/// if it has not left, and is written off once the cache stops waiting for it. Time alone writes off no instance, unless the options set a
/// <see cref="ClusterCacheOptions.MaxPartitionTime"/>.
/// </summary>
/// <param name="effects">Has the clock.</param>
/// <param name="options">The options of the cache.</param>
/// <param name="ends">Judges the signs that an instance has ended.</param>
/// <param name="ended">Is called with each instance whose absence <see cref="Review"/> ends.</param>
/// <param name="returned">Is called with each instance that returns after it was written off.</param>
internal sealed class Absences(
    IExtensionEffects effects,
    ClusterCacheOptions options,
    ProcessEnds ends,
    Action<NodeIdentity> ended,
    Action<NodeIdentity> returned
)
{
    // Limits the entries of _writtenOff and of _takenForEnded.
    private const int MaxWrittenOff = 1024;

    // R25.3: how long a strict member waits for an instance whose witness row has expired. The witness deletes a row after an hour, so this must be less.
    private static readonly TimeSpan StrictTime = TimeSpan.FromMinutes(30);

    // Gossip may not yet have told of an instance that another has reported as absent, so an unknown instance is awaited for this long too.
    private static readonly TimeSpan LeastSilence = TimeSpan.FromMinutes(2);

    // By then, evidence that existed from the start of an absence has ended that absence.
    private static readonly TimeSpan EvidenceDeadline = TimeSpan.FromMinutes(3);

    private readonly Dictionary<NodeIdentity, Absence> _absent = [];

    // The silent instances that are no longer waited for. If such an instance returns, its removals were missed.
    private readonly List<NodeIdentity> _writtenOff = [];

    // R24.6: the instances that are believed to have ended, the oldest first. The witness may yet show that one of them is running.
    private readonly List<NodeIdentity> _takenForEnded = [];

    // Whether an absence has ended, and the clearing for it is postponed until all other absences have ended.
    private bool _hasEnded;

    // R24.4: when the witness last showed that a process whose removals do not arrive is running.
    private long _runningAt = long.MinValue;

    public bool IsEmpty => _absent.Count == 0;

    /// <summary>Whether no instance is absent or may return, and no clearing is postponed, so that a step has nothing to review.</summary>
    public bool IsIdle => _absent.Count + _writtenOff.Count + _takenForEnded.Count == 0 && !_hasEnded;

    public IEnumerable<NodeIdentity> Instances => _absent.Keys;

    /// <summary>The silent processes for which this instance waits until an operator removes them, because it accepts no evidence or has got none.</summary>
    public NodeIdentity[] AwaitingRemoval =>
        [
            .. Silent()
                .Where(one => ends.IsStrict || (WaitsForEvidence && one.Item2 >= EvidenceDeadline))
                .Select(one => one.Item1)
                .OrderBy(one => one.Generation),
        ];

    /// <summary>
    /// Whether absent instances are waited for at all. If not, the witness is not asked for returns, because each new absence would end at once and clear the
    /// memory in every step.
    /// </summary>
    private bool Waits => ends.IsStrict || options.MaxPartitionTime != TimeSpan.Zero;

    private bool WaitsForEvidence => options.MaxPartitionTime == TimeSpan.MaxValue;

    /// <summary>The monotonic time, because a jump of the time of day must not end an absence early.</summary>
    private long Now => effects.Now.Ticks;

    /// <param name="hasLeft">Whether the instance has left the cluster.</param>
    /// <param name="seemsEnded">Whether the instance shows signs of having ended, which are not believed yet.</param>
    public void Add(NodeIdentity instance, bool hasLeft, bool seemsEnded = false) =>
        _absent.TryAdd(instance, new Absence(Now, hasLeft, seemsEnded));

    /// <summary>R24.4: adds an absence that another instance has reported, and that has lasted for <paramref name="age"/>.</summary>
    public void Adopt(NodeIdentity instance, SwimSnapshot<NodeIdentity> snapshot, TimeSpan age)
    {
        if (!IsBack(instance, snapshot) && !_writtenOff.Contains(instance) && !ends.IsRemoved(instance))
        {
            _absent.TryAdd(
                instance,
                new Absence(Now - age.Ticks, HasLeft: false, SeemsEnded: false, IsReported: true)
            );
        }
    }

    public bool Contains(NodeIdentity instance) => _absent.ContainsKey(instance);

    public bool IsSilent(NodeIdentity instance) =>
        _absent.TryGetValue(instance, out var absence) && !absence.HasLeft;

    /// <summary>The absent instances that have not left, and for how long each has been absent.</summary>
    public IEnumerable<(NodeIdentity, TimeSpan)> Silent() =>
        _absent
            .Where(one => !one.Value.HasLeft)
            .Select(one => (one.Key, TimeSpan.FromTicks(Now - one.Value.Since)));

    /// <summary>Removes an instance that has ended. The handler of its mark has already cleared the memory if removals were lost.</summary>
    public void Remove(NodeIdentity instance, bool hasSaidFarewell)
    {
        _absent.Remove(instance);

        if (!hasSaidFarewell)
        {
            NoteTakenForEnded(instance);
        }
    }

    /// <summary>
    /// R24.4, R24.6: an instance is absent again if the witness shows that it runs, although it was written off or taken for ended. Returns
    /// whether there is such an instance.
    /// </summary>
    public bool RestoreRefuted(SwimSnapshot<NodeIdentity> snapshot)
    {
        var running = _writtenOff.FindAll(instance =>
            Waits && ends.IsRunning(instance) && !IsBack(instance, snapshot) && !ends.IsRemoved(instance)
        );

        foreach (var instance in running)
        {
            _writtenOff.Remove(instance);
            Add(instance, hasLeft: false);
        }

        var refuted = _takenForEnded.FindAll(ends.IsRefuted);

        foreach (var instance in refuted)
        {
            _takenForEnded.Remove(instance);
            Add(instance, hasLeft: false, seemsEnded: true);
        }

        return running.Count + refuted.Count > 0;
    }

    /// <summary>Ends the absences that are over. Returns true if removals may have been missed until now, and are no longer.</summary>
    /// <param name="snapshot">What the member knows.</param>
    /// <param name="present">The number of instances that this one reaches, including itself.</param>
    /// <param name="cover">What the witness shows.</param>
    public bool Review(SwimSnapshot<NodeIdentity> snapshot, Func<int> present, WitnessCover cover)
    {
        if (_absent.Count > 0)
        {
            _runningAt = cover.IsAnyRunning ? Now : _runningAt;
            var otherSide = _absent.Count(one => CountsForOtherSide(one.Value, snapshot.StandingOf(one.Key)));
            var isMinority = present() < otherSide;

            foreach (var (instance, absence) in _absent)
            {
                var isBack = IsBack(instance, snapshot) || (absence.SeemsEnded && ends.BelievesEnd(instance));

                if (isBack || ends.IsRemoved(instance) || IsOver(instance, absence, isMinority, cover))
                {
                    _absent.Remove(instance);
                    ended(instance);

                    // An instance whose row has expired has removed nothing since the last clearing.
                    _hasEnded |= isBack || cover.QuietUntil is null || cover.IsAnyRunning;

                    if (!isBack && !absence.HasLeft)
                    {
                        WriteOff(instance, cover);
                    }
                    else if (isBack && snapshot.StandingOf(instance) != Standing.Active)
                    {
                        NoteTakenForEnded(instance);
                    }
                }
            }
        }

        foreach (var instance in _writtenOff.FindAll(instance => IsBack(instance, snapshot)))
        {
            _writtenOff.Remove(instance);
            _hasEnded = true;
            returned(instance);
        }

        var isOver = _hasEnded && IsEmpty;
        _hasEnded &= !isOver;
        return isOver;
    }

    /// <summary>
    /// Whether the instance is active again, or another identity has its address and the instance's end is believed. That identity may also belong to the
    /// same process.
    /// </summary>
    public bool IsBack(NodeIdentity instance, SwimSnapshot<NodeIdentity> snapshot) =>
        snapshot.StandingOf(instance) switch
        {
            Standing.Active => true,
            Standing.Replaced => ends.BelievesEnd(instance),
            _ => false,
        };

    private static void AddBounded(List<NodeIdentity> instances, NodeIdentity instance)
    {
        instances.Add(instance);
        instances.RemoveRange(0, Math.Max(0, instances.Count - MaxWrittenOff));
    }

    /// <summary>
    /// Whether an absent instance can make this side a minority, which waits without a limit. An instance that leaves during its absence never comes back.
    /// An instance that is known only from a report cannot be removed by an operator, so only its row at the witness prolongs the wait.
    /// </summary>
    private static bool CountsForOtherSide(Absence absence, Standing standing) =>
        !absence.HasLeft
        && standing != Standing.Left
        && !(absence.IsReported && standing == Standing.Unknown);

    private bool IsOver(NodeIdentity instance, Absence absence, bool isMinority, WitnessCover cover)
    {
        var silence = TimeSpan.FromTicks(Now - Math.Max(absence.Since, _runningAt));

        if (absence.HasLeft)
        {
            return Now - absence.Since >= Leaving.UsualTime.Ticks;
        }

        // R25.3: time alone ends no absence, but a row that has long expired does.
        if (ends.IsStrict)
        {
            return cover.QuietUntil is not null && silence >= StrictTime;
        }

        if (WaitsForEvidence)
        {
            return IsLost(instance, silence);
        }

        return !isMinority
            && options.MaxPartitionTime != Timeout.InfiniteTimeSpan
            && silence >= options.MaxPartitionTime;
    }

    /// <summary>
    /// R22.17: whether evidence shows that an instance has ended, has left after all, or is forgotten. A seed that this instance has never met may be a successor,
    /// whose removals do not arrive either.
    /// </summary>
    private bool IsLost(NodeIdentity instance, TimeSpan silence)
    {
        var view = effects.View;
        ends.Inquire(instance);
        return silence >= LeastSilence
            && (
                ends.IsLost(instance, view)
                || view.Snapshot!.StandingOf(instance) is Standing.Left or Standing.Unknown
            )
            && view.Seeds.FindUnmet(view.Snapshot!, isStrict: false) is [];
    }

    private void NoteTakenForEnded(NodeIdentity instance)
    {
        if (ends.CanBeRefuted)
        {
            AddBounded(_takenForEnded, instance);
        }
    }

    private void WriteOff(NodeIdentity instance, WitnessCover cover)
    {
        AddBounded(_writtenOff, instance);

        if (Waits)
        {
            cover.WatchForReturn(instance);
        }
    }

    private readonly record struct Absence(
        long Since,
        bool HasLeft,
        bool SeemsEnded,
        bool IsReported = false
    );
}
