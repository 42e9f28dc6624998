namespace Swim.Host;

/// <summary>
/// Holds back what needs the states of the cluster: first until a seed answers, and then until the <see cref="JoinHandover"/> has brought them
/// (R16.4). A write before that could get a lower version than the value that it is to replace (R17.2).
/// </summary>
internal sealed class FirstSync : Feature
{
    /// <summary>The probe periods for a seed to answer, and as many for the states. After that a write is one in a partition.</summary>
    public const int PatiencePeriods = 3;

    // Long probe periods make no seed answer later.
    private static readonly TimeSpan MaxWaitForSeed = TimeSpan.FromSeconds(3);

    private readonly Queue<Action> _waiting = [];

    public FirstSync(HostedMember member, bool hasSeeds)
    {
        var options = member.Options;

        if (hasSeeds && options.Config.Syncs && options.AloneAfter > TimeSpan.Zero)
        {
            TimeSpan[] limits =
            [
                PatiencePeriods * options.Config.ProbePeriod,
                MaxWaitForSeed,
                options.AloneAfter,
            ];
            IsHolding = true;
            DueAt = member.Clock.After(limits.Min());
        }
    }

    public bool IsHolding { get; private set; }

    /// <summary>Runs work that does not throw: at once, or in its order when the wait ends or the member stops.</summary>
    public void After(Action work)
    {
        if (IsHolding)
        {
            _waiting.Enqueue(work);
        }
        else
        {
            work();
        }
    }

    /// <summary>Holds work back until <see cref="End"/>, because the member has found a cluster.</summary>
    public void Hold()
    {
        IsHolding = true;
        DueAt = MemberClock.Never;
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind == SwimEventKind.Defunct)
        {
            DueAt = 0;
        }
    }

    public override void Noticed(Finding finding)
    {
        var waitsForSeed = DueAt != MemberClock.Never;

        if (finding is Finding.OnlySeed or Finding.NoSeedRuns && waitsForSeed)
        {
            DueAt = 0;
        }
    }

    public override void Tick() => End();

    public override void Stop() => End();

    /// <summary>Ends the wait, and runs all that waits.</summary>
    public void End()
    {
        IsHolding = false;

        while (_waiting.TryDequeue(out var work))
        {
            work();
        }
    }
}
