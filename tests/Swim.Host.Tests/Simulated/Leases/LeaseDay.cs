using Microsoft.FSharp.Collections;

namespace Swim.Host.Tests.Simulated;

/// <summary>
/// A job with the default options at two to seven members, whose clocks drift and differ. Faults of up to 90 seconds follow each other, and
/// members crash, restart, join and stop during them. <see cref="JobHistory"/> judges the runs.
/// </summary>
internal sealed class LeaseDay
{
    private readonly VirtualCluster _cluster;
    private readonly VirtualJob _job;
    private readonly VirtualDatabase? _database;
    private readonly List<(VirtualProcess, double, double)> _pauses = [];
    private readonly HashSet<VirtualProcess> _stopping = [];
    private readonly List<string> _story = [];

    public LeaseDay(int randomSeed, bool? spreads = null, bool hasWitness = false)
    {
        _cluster = new VirtualCluster(randomSeed);
        _database = hasWitness ? new VirtualDatabase(_cluster) : null;
        SideFaults.Add(_cluster, randomSeed);
        var isScheduled = randomSeed % 2 == 0;
        var options = new ClusterJobOptions
        {
            Name = "report",
            Schedule = isScheduled ? "5s" : null,
            SpreadOverMembers = spreads,
        };
        _job = new VirtualJob(_cluster, options)
        {
            RunSeconds = isScheduled ? _cluster.Draw([0.01, 2, 7]) : 1e6,
            CancelSeconds = _cluster.Draw([0, 0.5, 2]),
            Drift = _ => (Random.NextDouble() - 0.5) / 50,
        };
    }

    private enum Fault
    {
        None,
        Blackout,
        Partition,
        HolderMute,
        HolderDeaf,
        Bridge,
        Pause,
        Loss,
        TcpReset,
        DeadSidecar,
        ResetThenPartition,
        AllRejected,
    }

    public VirtualJob Job => _job;

    private Random Random => _cluster.Random;

    private VirtualMachine[] Serving =>
        [.. _cluster.Running.Where(machine => !_stopping.Contains(machine.Process))];

    public void Play()
    {
        try
        {
            for (
                var count = _cluster.Draw<int>(_database is null ? [2, 3, 3, 4, 5, 7] : [2, 2, 2, 3, 4, 4]);
                count > 0;
                count--
            )
            {
                Start(_cluster.Add());
                _cluster.Run(Random.NextDouble());
            }

            for (var round = 0; round < 4; round++)
            {
                // The guarantee is for single faults, so each waits until all members have heard a holder again.
                _cluster.Within(200, () => _job.Holders is [_] && _cluster.IsWhole);
                _cluster.Run(3 + (5 * Random.NextDouble()));
                Disturb();
                JobHistory.Check(_job.History, _pauses);
            }

            _cluster.Within(200, () => _job.Holders is [_] && _job.Runners.Length <= 1);
        }
        catch (Exception failure)
        {
            Assert.Fail(string.Join('\n', [.. _story, failure]));
        }
    }

    private void Start(VirtualMachine machine)
    {
        // The seeds are those of a name in DNS, which has all instances.
        _cluster.Names["pods"] = [.. _cluster.Machines.Select(one => one.EndPoint)];
        machine.Options = Defaults with { Seeds = [SeedAddress.Parse("pods")] };
        machine.ClockError = TimeSpan.FromSeconds(Random.NextDouble() - 0.5);
        machine.HasSidecar = Random.Next(3) == 0;
        machine.ResetsAtCrash = Random.Next(3) == 0;
        machine.HasOwnFirewall = machine.Number % 2 == 0;
        machine.Job = _job;

        // A few processes lack the witness, as during the deployment that adds it.
        _cluster.Database = _database is not null && Random.Next(8) > 0 ? _database : null;
        machine.Start();
        Tell($"{machine.Number} starts");
    }

    private void Disturb()
    {
        var holder = _job.Holders.FirstOrDefault() ?? Serving[0];
        var fault = _cluster.Draw(Enum.GetValues<Fault>());
        var seconds = _cluster.Draw([6, 12, 19, 25, 45, 90]);
        var side = _cluster.Machines.Where(_ => Random.Next(2) == 0).ToList();
        Tell(
            $"{fault} for {seconds} s; the holder is {holder.Number}, one side {string.Join(' ', side.Select(one => one.Number))}"
        );
        var began = _cluster.Seconds;
        Begin(fault, holder, side, seconds);
        _database?.Disturb(seconds, Tell);

        // A side on which all members are new cannot know of the lease (R22.7), so only one member changes, unless there is no fault.
        var changes = fault == Fault.None ? 6 : Random.Next(2);

        for (var count = 0; count < changes; count++)
        {
            _cluster.After(seconds * Random.NextDouble(), () => Change(fault == Fault.None ? null : began));
        }

        _cluster.Run(seconds);
        _cluster.Network.Heal();
        _cluster.Degrade(0);

        // R22.7: a holder that is taken for ended cannot tell the others of the run that it had under way.
        var walledIn = _job.History.Where(run =>
            _cluster.Machines.Exists(machine => machine.RejectsUdp && machine.Number == run.Machine)
        );
        walledIn
            .LastOrDefault(run => run.BeganAt <= began + 0.1 && run.EndedAt >= began - 0.1)
            ?.IsUntold = true;

        foreach (var machine in _cluster.Machines)
        {
            machine.RejectsTcp = false;
            machine.RejectsUdp = false;
        }

        Tell("it heals");
    }

    private void Begin(Fault fault, VirtualMachine holder, List<VirtualMachine> side, double seconds)
    {
        // Newcomers get the next numbers, and are on the side of all that are not named.
        var all = Enumerable.Range(1, _cluster.Machines.Count + 6).ToList();
        var near = side.ConvertAll(machine => machine.Number);

        switch (fault)
        {
            case Fault.Blackout:
                _cluster.Network.Split([.. all.Select(ListModule.Singleton)]);
                break;
            case Fault.Partition:
                _cluster.Split([.. side]);
                break;
            case Fault.HolderMute:
                _cluster.Network.Mute(holder.Number, 1_000_000);
                break;
            case Fault.HolderDeaf:
                _cluster.Network.Deafen(holder.Number, 1_000_000, []);
                break;
            case Fault.Bridge:
                var far = all.Except(near).Except([_cluster.Draw(Serving).Number]).ToList();
                _cluster.Network.Cut([.. near], [.. far]);
                _cluster.Network.Cut([.. far], [.. near]);
                break;
            case Fault.Pause:
                var paused = Random.Next(3) == 0 ? _cluster.Draw(Serving) : holder;
                paused.Process.Pause(seconds);
                _pauses.Add((paused.Process, _cluster.Seconds, _cluster.Seconds + seconds));
                break;
            case Fault.Loss:
                _cluster.Degrade(25);
                break;
            case >= Fault.TcpReset:
                ForgeEnd(fault, Random.Next(2) == 0 ? holder : _cluster.Draw(Serving));
                break;
        }
    }

    /// <summary>Gives the signs of an end for a member that continues to run (R20.11).</summary>
    private void ForgeEnd(Fault fault, VirtualMachine victim)
    {
        Tell($"the signs are those of {victim.Number}");
        victim.RejectsTcp = true;

        switch (fault)
        {
            case Fault.DeadSidecar:
                victim.KillSidecar();
                break;
            case Fault.ResetThenPartition:
                _cluster.After(5 * Random.NextDouble(), () => _cluster.Split(victim));
                break;

            // R22.7: between two members these signs are those of a crash, and a rejected holder has about a second to end its run.
            case Fault.AllRejected:
                var isSlowHolder = _job.CancelSeconds > 1 && _job.Holders.Contains(victim);
                victim.RejectsUdp = Serving.Length > 2 && !isSlowHolder;
                break;
        }
    }

    private void Change(double? faultSince)
    {
        var machine =
            Random.Next(2) == 0
                ? _job.Holders.FirstOrDefault() ?? _cluster.Draw(Serving)
                : _cluster.Draw(Serving);
        var choice = _stopping.Contains(machine.Process) || machine.Process.IsPaused ? 0 : Random.Next(4);

        // R22.7: a process that starts behind a firewall which rejects everything takes its seeds for ended.
        choice = choice == 1 && machine.RejectsUdp ? 0 : choice;

        // R22.7: the holder of two voters is a quorum by itself, so the other may not know of its runs during a fault.
        if (choice == 1 && Serving.Length == 2)
        {
            var untold = _job.History.Where(run =>
                run.Process == machine.Process && run.EndedAt >= faultSince
            );
            untold.ToList().ForEach(run => run.IsUntold = true);
        }

        if (choice == 0 || (choice > 1 && Serving.Length <= 2))
        {
            Start(_cluster.Add());
        }
        else if (choice == 1)
        {
            Start(machine);
        }
        else if (choice == 2)
        {
            Tell($"{machine.Number} crashes");
            machine.Crash();
        }
        else
        {
            Tell($"{machine.Number} stops");
            _stopping.Add(machine.Process);
            machine.Process.Stop();
        }
    }

    private void Tell(string what) => _story.Add($"{_cluster.Seconds:0.000} {what}");
}
