namespace Swim.Scenarios.JobFaults;

/// <summary>Makes the faults, around the machine that holds the endless job. Those with a length last for <paramref name="seconds"/>.</summary>
internal sealed class Scene(Cluster cluster, int holder, int seconds)
{
    // A fault up to this length must cancel nothing.
    public const int HarmlessSeconds = 8;
    private const int LeaseSeconds = 16;

    // The machines of the cluster, beginning with the holder.
    private readonly int[] _machines =
    [
        .. Enumerable.Range(0, cluster.Size).OrderBy(machine => machine != holder),
    ];

    public Cluster Cluster => cluster;

    public int Holder => holder;

    public int Seconds => seconds;

    public int[] Others => _machines[1..];

    private int MinoritySize => Math.Max(1, (cluster.Size - 1) / 2);

    // Of two members, the holder is a quorum by itself, because it is the tiebreaker, or is the first to ask the witness.
    public Expectation HolderIsCutOff =>
        seconds <= HarmlessSeconds || cluster.Size == 2
            ? Expectation.Undisturbed
            : Expectation.SilentLoss with
            {
                LosesLease = seconds >= Expectation.SecondsToLoseLease,
            };

    private Expectation NoQuorum => new(seconds + Expectation.SilentLoss.MaxGap);

    private Expectation HolderIsAbsent =>
        cluster.Setup.HasQuorumWithoutHolder ? Expectation.SilentLoss : NoQuorum;

    public async Task<Expectation> BlackoutAsync()
    {
        await HoldAsync(cluster.Network.SplitAsync([.. _machines.Chunk(1)]));
        return HolderIsCutOff.CancelsNothing
            ? HolderIsCutOff
            : HolderIsCutOff with
            {
                MaxGap = NoQuorum.MaxGap,
            };
    }

    public async Task<Expectation> HolderInMinorityAsync()
    {
        await HoldAsync(SplitAfterAsync(MinoritySize));
        return HolderIsCutOff;
    }

    public async Task<Expectation> HolderInMajorityAsync()
    {
        await HoldAsync(SplitAfterAsync((cluster.Size + 1) / 2));
        return Expectation.Undisturbed;
    }

    public async Task<Expectation> CannotSendAsync()
    {
        await HoldAsync(cluster.Network.DropAsync([holder], Others));
        return HolderIsCutOff;
    }

    public async Task<Expectation> CannotHearAsync()
    {
        await HoldAsync(cluster.Network.DropAsync(Others, [holder]));
        return HolderIsCutOff;
    }

    public async Task<Expectation> BridgeAsync()
    {
        var bridge = cluster.Size / 2;
        await HoldAsync(cluster.Network.SplitAsync(_machines[..bridge], _machines[(bridge + 1)..]));
        return Expectation.Undisturbed;
    }

    public async Task<Expectation> RestartInMinorityAsync()
    {
        await SplitAfterAsync(MinoritySize);
        await cluster.KillAsync(holder);
        cluster.Start(holder);
        await HoldAsync(Task.CompletedTask);
        return HolderIsAbsent;
    }

    public async Task<Expectation> NewcomerAsync()
    {
        await cluster.Network.SplitAsync(
            [.. _machines[..MinoritySize], cluster.SpareMachine],
            _machines[MinoritySize..]
        );
        cluster.Start(cluster.SpareMachine);
        await HoldAsync(Task.CompletedTask);
        await cluster.RestoreAsync();
        await cluster.StopAsync(cluster.SpareMachine);

        // The newcomer may have become the holder before it stopped.
        return Expectation.SilentLoss;
    }

    public async Task<Expectation> StartWithoutTcpAsync()
    {
        await Task.WhenAll(_machines.Select(cluster.KillAsync));
        await cluster.Network.DropTcpAsync();
        Array.ForEach(_machines, cluster.Start);
        await HoldAsync(Task.CompletedTask);
        return NoQuorum;
    }

    public async Task<Expectation> PauseAsync()
    {
        var member = cluster[holder];

        // A member that is paused in a write would lock the whole file, which a database server does not allow.
        using (cluster.Witness?.Lock())
        {
            member.Send(Signal.Stop);
        }

        if (seconds > LeaseSeconds)
        {
            cluster.History.Add(new Entry(Entry.Now, member.Name, EntryKind.Paused));
        }

        await HoldAsync(Task.CompletedTask);
        cluster.History.Add(new Entry(Entry.Now, member.Name, EntryKind.Resumed));
        member.Send(Signal.Continue);

        return seconds <= HarmlessSeconds ? new Expectation(seconds, CancelsNothing: true) : HolderIsAbsent;
    }

    public Task<Expectation> KillAsync() =>
        AwaitSuccessorAsync(cluster.KillAsync(holder), Expectation.Crash(cluster.Setup));

    public Task<Expectation> StopAsync() =>
        AwaitSuccessorAsync(cluster.StopAsync(holder), Expectation.OrderlyStop);

    public Task<Expectation> PowerLossAsync() =>
        AwaitSuccessorAsync(SwitchOffAsync([holder]), Expectation.SilentLoss);

    public Task<Expectation> LastSurvivorAsync() =>
        AwaitSuccessorAsync(SwitchOffAsync(_machines[..^1]), Expectation.LastSurvivor(cluster.Setup));

    public async Task<Expectation> RollingRestartAsync()
    {
        await RestartInTurnAsync(_machines);
        return Expectation.OrderlyStop;
    }

    /// <summary>As in a deployment, the next member stops as soon as the last one has joined.</summary>
    public async Task RestartInTurnAsync(int[] machines)
    {
        foreach (var machine in machines)
        {
            await cluster.StopAsync(machine);
            cluster.Start(machine);
            await Cluster.WaitAsync("a restarted member joins", 90, () =>
                cluster[machine].Sees >= machines.Length && cluster[machine].KnowsHolder
            );
        }
    }

    /// <summary>Makes a fault, and keeps the fault in force for its length.</summary>
    public async Task HoldAsync(Task fault)
    {
        await fault;
        cluster.History.Note($"the fault stands for {seconds} s");
        await Task.Delay(TimeSpan.FromSeconds(seconds));
    }

    /// <summary>Makes a fault, and waits for the takeover. If no takeover is allowed, waits long enough for a wrong takeover to show.</summary>
    public async Task<Expectation> AwaitSuccessorAsync(Task fault, Expectation expectation)
    {
        await fault;

        if (expectation.LosesQuorum || expectation.AwaitsRestart)
        {
            // A timer may fire a little early by the clock of the history.
            await Task.Delay(TimeSpan.FromSeconds(expectation.MinGap + 0.1));
        }
        else
        {
            await cluster.WaitForHoldersAsync(expectation.MaxGap + 30);
        }

        return expectation;
    }

    private Task SplitAfterAsync(int count) =>
        cluster.Network.SplitAsync(_machines[..count], _machines[count..]);

    private async Task SwitchOffAsync(int[] machines)
    {
        await cluster.Network.UnplugAsync(machines);
        await Task.WhenAll(machines.Select(cluster.KillAsync));
    }
}
