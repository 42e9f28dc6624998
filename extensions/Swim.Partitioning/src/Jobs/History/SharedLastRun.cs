namespace Swim.Partitioning;

/// <summary>
/// The <see cref="RunMark"/> of a job in the shared state. It gives way to a value of the application, unless a member of an earlier release has the job.
/// Such a member replaces that value at once, and would repeat a run if the plain key did not tell of it.
/// </summary>
internal sealed class SharedLastRun(IJobEffects effects)
{
    // Without a limit, this member and one of an earlier release would replace each other's writes without end.
    private const int MaxRestorations = 5;

    // A last run that stays so long under the plain key is no write that has crossed the application's value, which would have been restored.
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

    /// <summary>Whether the reserved key is still missing, by which all members learn of the move.</summary>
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
