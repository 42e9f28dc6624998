using Swim.LeaseModel;

namespace Swim.Scenarios.JobFaults;

/// <summary>The cluster has not done what a trial waited for.</summary>
internal sealed class StuckException(string message) : Exception(message);

/// <summary>Members on machines of their own, and one spare machine for a newcomer.</summary>
internal sealed class Cluster(string name, Setup setup, string logs) : ProcessCluster<MemberProcess>
{
    public Setup Setup => setup;

    public int Size => setup.Size;

    public int SpareMachine => Size;

    public WitnessFile? Witness { get; } = setup.HasWitness ? new() : null;

    public Network Network { get; } = new(name);

    public History History { get; } = new(Path.Combine(logs, $"{name}.log"));

    public static async Task WaitAsync(string what, double seconds, Func<bool> isDone)
    {
        var deadline = Entry.Now + seconds;

        while (!isDone())
        {
            if (Entry.Now > deadline)
            {
                throw new StuckException($"The trial waited {seconds} s in vain until {what}.");
            }

            await Task.Delay(200);
        }
    }

    /// <summary>The machine at which a job runs, or else last began; null if that process has ended.</summary>
    public int? HolderOf(string job)
    {
        var runs = History.RunsOf(job);
        var holder = (runs.LastOrDefault(run => run.IsUnderWay) ?? runs.LastOrDefault())?.Begin.Member;
        return Places
            .Where(member => member.Value.Name == holder)
            .Select(member => (int?)member.Key)
            .FirstOrDefault();
    }

    public void Start(int machine)
    {
        var seeds = Enumerable
            .Range(0, Size)
            .Union([machine])
            .Select(seed => $"{Network.AddressOf(seed)}:7946");
        string[] settings =
        [
            $"--Swim:Bind={Network.AddressOf(machine)}:7946",
            $"--Swim:Seeds={string.Join(',', seeds)}",
            "--Swim:AcknowledgedChecks=no-key",
            $"--Swim:StrictGuarantees={setup.IsStrict}",
            $"--{JobMember.WitnessSetting}={Witness?.ConnectionString}",
        ];
        string[] command =
        [
            .. Network.On(machine),
            .. ChildProcess.OwnCommand,
            JobMember.Command,
            .. settings,
        ];
        Add(new MemberProcess($"m{machine + 1}p{Started.Count + 1}", command, History), machine);
    }

    public async Task KillAsync(int machine)
    {
        var member = this[machine];
        Remove(machine);
        await member.EndAsync(Signal.Kill);
    }

    public async Task StopAsync(int machine)
    {
        var member = this[machine];
        var code = await member.EndAsync(Signal.Terminate);
        Remove(machine);

        if (code != 0)
        {
            throw new StuckException($"{member.Name} exited with code {code} at an orderly stop.");
        }
    }

    /// <summary>Waits until both jobs run at processes that have not ended.</summary>
    public Task WaitForHoldersAsync(double seconds)
    {
        var since = Entry.Now;

        return WaitAsync("both jobs run", seconds, () =>
            History.RunsOf(JobMember.Endless).Any(run => run.IsUnderWay)
            && History.RunsOf(JobMember.Scheduled).Any(run => run.Begin.Time > since)
        );
    }

    /// <summary>Heals the network, starts the missing members, and waits until the cluster is whole and at work.</summary>
    public async Task RestoreAsync()
    {
        await Network.HealAsync();
        History.Note("the network is whole");

        foreach (var machine in Enumerable.Range(0, Size).Except(Places.Keys).ToList())
        {
            Start(machine);
        }

        await WaitAsync("all members see each other", 120, SeeEachOther);
        await WaitAsync("at most one member runs the endless job", 30, () =>
            History.RunsOf(JobMember.Endless).Count(run => run.IsUnderWay) <= 1
        );

        // Three scheduled runs span the renewals by which a holder makes voters of the new members.
        for (var run = 0; run < 3; run++)
        {
            await WaitForHoldersAsync(60);
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Members.Select(member => member.EndAsync(Signal.Kill)));
        await base.DisposeAsync();
        LeaseTraces.save($"processes-{name}", Started.SelectMany(member => member.Traces));
        Network.Dispose();
        Witness?.Dispose();
        History.Dispose();
    }

    private bool SeeEachOther() =>
        Members.FirstOrDefault(member => member.HasExited) is { } crashed
            ? throw new StuckException($"{crashed.Name} has exited by itself.")
            : Members.All(member => member.Sees == Places.Count);
}
