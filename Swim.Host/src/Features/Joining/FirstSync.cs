namespace Swim.Host;

/// <summary>
/// Holds back what needs the states of the cluster until the first sync has brought them (R16.4). A write before that would get a
/// lower version than the value that it is to replace, and be lost (R17.2).
/// </summary>
internal sealed class FirstSync : Feature
{
    // For a seed to answer, and as many for the sync. After that a write is one in a partition.
    private const int PatiencePeriods = 3;

    // Long probe periods make no seed answer later.
    private static readonly TimeSpan MaxWaitForSeed = TimeSpan.FromSeconds(3);

    // No event tells of the end of a sync.
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(10);

    private readonly HostedMember _member;
    private readonly Queue<Action> _waiting = [];
    private long? _until;
    private bool _wasActive;

    public FirstSync(HostedMember member, bool hasSeeds)
    {
        _member = member;

        if (hasSeeds && member.Options.Config.Syncs && member.Options.AloneAfter > TimeSpan.Zero)
        {
            _until = DueAt = Math.Min(
                AfterPatience,
                member.Clock.After(new[] { MaxWaitForSeed, member.Options.AloneAfter }.Min())
            );
        }
    }

    private long AfterPatience => _member.Clock.After(PatiencePeriods * _member.Options.Config.ProbePeriod);

    /// <summary>Runs work that does not throw: at once, or in its order when the wait ends or the member stops.</summary>
    public void After(Action work)
    {
        if (_until is null)
        {
            work();
        }
        else
        {
            _waiting.Enqueue(work);
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind is SwimEventKind.Active or SwimEventKind.Defunct && !_wasActive)
        {
            (_wasActive, _until, DueAt) = (true, AfterPatience, 0);
        }
    }

    public override void Noticed(Finding finding)
    {
        if (finding is Finding.OnlySeed or Finding.NoSeedRuns && !_wasActive && _until is not null)
        {
            _until = DueAt = 0;
        }
    }

    public override void Tick()
    {
        if (_member.Clock.Now < _until && !_member.IsDefunct && _member.Snapshot.IsInFirstSync)
        {
            DueAt = _member.Clock.After(Pace);
        }
        else
        {
            End();
        }
    }

    public override void Stop() => End();

    /// <summary>Ends the wait, and runs all that waits.</summary>
    public void End()
    {
        _until = null;

        while (_waiting.TryDequeue(out var work))
        {
            work();
        }
    }
}
