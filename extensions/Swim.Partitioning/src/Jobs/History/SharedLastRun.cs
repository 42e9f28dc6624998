namespace Swim.Partitioning;

/// <summary>
/// The last run of a job (a <see cref="RunMark"/>) in the shared state. The last run moves from its plain key to a reserved key if the application stores a
/// value under the plain key, unless a member of an earlier release has the job. Such a member overwrites the application's value at once, and would repeat a
/// run that the plain key does not show.
/// </summary>
internal sealed class SharedLastRun(IJobEffects effects)
{
    // How often the application's value is restored. Without a limit, this member and a member of an earlier release would overwrite each other without end.
    private const int MaxRestorations = 5;

    // A last run that stays under the plain key for this long is no accidental overwrite of the application's value, which would have been restored by then.
    private static readonly TimeSpan RestorationTime = TimeSpan.FromSeconds(10);

    private readonly YieldingKey _key = new(RunMark.IsMark, MaxRestorations, effects);

    // Since when the plain key has held a last run although the state has moved.
    private TimeSpan? _plainSince;

    /// <summary>The key to which this member writes.</summary>
    public string Key { get; private set; } = "";

    /// <summary>The last run under <see cref="Key"/>.</summary>
    public RunMark? Current { get; private set; }

    /// <summary>The last run under the other key, to which other members may write.</summary>
    public RunMark? Other { get; private set; }

    /// <summary>
    /// Whether the last run has moved to the reserved key, but that key has no value yet. The other members learn of the move from that value.
    /// </summary>
    public bool IsMoving => _key.HasMoved && Current is null;

    public void Read(JobView view, string keyName)
    {
        var (plain, reserved) = (RunMark.KeyOf(keyName), RunMark.ReservedKeyOf(keyName));
        _key.Read(view.Snapshot, plain, reserved);
        _plainSince = _key is { HasMoved: true, IsPlainOwn: true } ? _plainSince ?? view.Elapsed : null;
        var usesPlain = !_key.HasMoved || view.Elapsed - _plainSince >= RestorationTime;
        Key = usesPlain ? plain : reserved;
        Current = LastRunAt(Key);
        Other = LastRunAt(usesPlain ? reserved : plain);

        RunMark? LastRunAt(string key) =>
            (key == reserved || _key.IsPlainOwn) && view.Snapshot.TryGetState(key, out var state)
                ? RunMark.Read(state)
                : null;
    }
}
