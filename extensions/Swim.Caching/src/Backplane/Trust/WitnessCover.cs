using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// R24.4: lets a cache trust its memory while an instance is absent, as far as the witness shows that no unheard process has removed anything. A process is
/// unheard if it may be running but its removals do not arrive. Each process regularly renews a row in the witness, with its count of removals.
/// </summary>
internal sealed class WitnessCover(
    IExtensionEffects effects,
    ClusterCacheOptions options,
    Absences absences,
    TrustedMemory memory
)
{
    // Limits how long an unheard process may renew its row and still count as merely stopping. An instance that has left renews its row while it finishes its
    // requests, and a deployment must not prolong an absence by that.
    private static readonly TimeSpan MaxStopTime = Leaving.UsualTime * 1.5;

    private readonly MemberWitness _witness = MemberWitness.Of(effects.Member);
    private readonly ProcessEnds _ends = ProcessEnds.Of(effects.Member);
    private readonly HashSet<NodeIdentity> _asked = [];

    // Since when each unheard process has been seen to renew its row.
    private Dictionary<NodeIdentity, long> _runningSince = [];

    /// <summary>No unheard instance has removed anything between the last clearing and this time; null unless that is known.</summary>
    public long? QuietUntil { get; private set; }

    private Trust Trust => memory.Trust;

    /// <summary>
    /// Whether the witness's counts of removals are used. WaitForAllInstances forbids that, because a waiting removal relies on the expiry of the memories
    /// that it cannot reach (R21.5).
    /// </summary>
    private bool UsesCounts => _witness.IsPresent && !options.WaitForAllInstances;

    /// <summary>
    /// Whether a silent instance renews its row, or another unheard process, such as its replacement, has done so for longer than <see cref="MaxStopTime"/>.
    /// </summary>
    public bool IsAnyRunning =>
        _runningSince.Any(one => absences.IsSilent(one.Key) || Trust.Now - one.Value > MaxStopTime.Ticks);

    /// <param name="isStalled">
    /// Whether confirmations are late. Reads of the witness begin then, so that a lost instance's row expires soon after the instance is down.
    /// </param>
    public void Step(bool isStalled)
    {
        if (_witness.IsPresent && (isStalled || !absences.IsEmpty))
        {
            _witness.Watch();
        }

        if (_witness.IsPresent)
        {
            _runningSince = _witness
                .Rows.Where(row => row.Value.IsRenewed && IsUnheard(row.Key))
                .ToDictionary(row => row.Key, row => _runningSince.GetValueOrDefault(row.Key, Trust.Now));
        }

        QuietUntil = UsesCounts && !absences.IsEmpty ? Conclude(_witness.Rows) : null;
    }

    /// <summary>
    /// Keeps watching the row of an instance that is no longer waited for, because a database failure may have hidden that the instance is running.
    /// </summary>
    public void WatchForReturn(NodeIdentity instance) => _witness.WatchForReturn(instance);

    /// <summary>
    /// Asks an instance that has refused a catch-up which instances are absent, because this instance may never have known them. This instance can then watch
    /// their rows, and need not wait until the absence is over. A strict instance (see <see cref="Absences"/>) asks even without a witness, because the
    /// absence must outlast the instances that saw it begin (R25.3).
    /// </summary>
    public void AskWhoIsAbsent(NodeIdentity other)
    {
        var metadata = effects.View.Snapshot!.GetMetadata(other);
        var isUseful =
            (_witness.IsPresent && MemberWitness.IsUsedBy(metadata))
            || (_ends.IsStrict && metadata.Offer.IsStrict);

        if (isUseful && _asked.Add(other))
        {
            effects.Call(other, CacheMessages.WhoIsAbsent, CatchUp.Timeout, Answered);
        }

        void Answered(CallEnd end)
        {
            _asked.Remove(other);
            var snapshot = effects.View.Snapshot!;

            foreach (var (instance, age) in CacheMessages.ReadAbsent(end.Reply.GetValueOrDefault().Span))
            {
                if (instance != snapshot.Identity)
                {
                    absences.Adopt(instance, snapshot, age);
                }
            }
        }
    }

    /// <summary>
    /// Returns the value of <see cref="QuietUntil"/>, and first clears the memory if one clearing covers all missed removals. Processes that this member has
    /// never known count too, because they may have joined the other side of a partition.
    /// </summary>
    private long? Conclude(IReadOnlyDictionary<NodeIdentity, WatchedRow> rows)
    {
        if (!absences.Instances.All(rows.ContainsKey))
        {
            return null;
        }

        var unheard = rows.Where(row => IsUnheard(row.Key)).Select(row => row.Value).ToList();

        if (unheard.Exists(row => TimeOf(row.QuietUntil) is null))
        {
            return null;
        }

        var changed = unheard.FindAll(row => !(TimeOf(row.ChangedAt) <= Trust.ClearedAt));

        // While an instance keeps removing entries, a clearing for each change would cost more than the expiry of the keys.
        if (
            changed.Exists(row =>
                row.IsRenewed && Trust.Now - TimeOf(row.ChangedAt) < options.MaxStaleTime.Ticks
            )
        )
        {
            return null;
        }

        if (changed.Count > 0)
        {
            memory.Clear(
                ClearReason.Recovered,
                "the witness shows that the silent instances change no more data, and their last removals may have been missed"
            );
        }

        // The last clearing covers all removals that the rows have shown, so no catch-up needs to reach back further.
        Trust.Confirm(Trust.ClearedAt);
        return unheard.Min(row => TimeOf(row.QuietUntil));
    }

    private bool IsUnheard(NodeIdentity process) =>
        absences.Contains(process)
        || (
            effects.Member.StateOf(process) is { Standing: not Standing.Active } state
            && !_ends.HasEnded(process, state)
        );

    private long? TimeOf(long? timestamp) =>
        timestamp is { } known ? Trust.TimeOf(effects.Member.Clock.GetElapsedTime(known)) : null;
}
