using Swim.Caching;

namespace Swim.Host.Tests.Simulated;

/// <summary>
/// One instance joins and reads a key, while others remove it, pause, are cut off, stop, crash and are replaced. It asserts nothing: the model
/// judges its trace.
/// </summary>
internal sealed class TracedCacheDay
{
    /// <summary>The ticks at which the ages in a trace stop growing. The sum of two must fit into 31 bits.</summary>
    public const long MaxAge = 100 * TimeSpan.TicksPerSecond;

    private static readonly SwimNodeOptions MemberOptions = Defaults with
    {
        Messaging = new() { ResumeTime = TimeSpan.FromSeconds(2) },
    };

    private readonly VirtualCluster _cluster;
    private readonly int _randomSeed;
    private readonly ClusterCacheOptions _options;
    private readonly TracedSenders _senders;
    private VirtualMachine _bystander = null!;
    private VirtualCache _cache = null!;
    private TracedReader _reader = null!;

    public TracedCacheDay(int randomSeed)
    {
        (_cluster, _randomSeed) = (new VirtualCluster(randomSeed), randomSeed);

        // The trace is written at the sockets of TCP.
        _cluster.NeedTcp();
        _options = new ClusterCacheOptions
        {
            MaxStaleTime = TimeSpan.FromSeconds(5),
            MaxPartitionTime = TimeSpan.FromSeconds(6),
            WaitForAllInstances = randomSeed % 2 == 0,
        };
        var numbers = Enumerable.Range(1, TracedSenders.MaxCount);
        Trace = new StepTrace(
            "cache",
            new
            {
                Senders = numbers,
                Strangers = numbers,
                IsNewcomer = true,
                Waits = _options.WaitForAllInstances,
                MaxAge,
                MaxStale = _options.MaxStaleTime.Ticks,
                StallTime = TimeSpan.FromSeconds(2.5).Ticks,
                PartitionTime = _options.MaxPartitionTime.Ticks,
                ShutdownTime = TimeSpan.FromSeconds(30).Ticks,
            }
        );
        _senders = new TracedSenders(_cluster, Trace);
    }

    public StepTrace Trace { get; }

    private Random Random => _cluster.Random;

    private VirtualCache[] Available => [.. _senders.All.Where(sender => sender.IsAvailable)];

    private VirtualCache[] Serving =>
        [.. _senders.All.Where(one => one.Process.IsRunning && !one.IsStopping)];

    public void Play()
    {
        Begin();
        Action[] faults = [Split, PauseReader, Stop, Crash, CutOffLeaver, PauseSender];

        // The first fault follows from the seed, so that a few days have them all.
        foreach (
            var fault in new[]
            {
                faults[_randomSeed % 6],
                faults[(_randomSeed + 3) % 6],
                _cluster.Draw(faults),
            }.Distinct()
        )
        {
            Work(2);
            fault();
        }

        Work(4);
    }

    private void Begin()
    {
        // The model's reader always reaches some member, so one without a cache stays on its side.
        _bystander = _cluster.Start(MemberOptions);
        StartSender();
        StartSender();
        _cluster.Run(5);
        _cluster.Degrade(0);
        _cache = new VirtualCache(_cluster, _cluster.Add(MemberOptions, _bystander), _options);
        _reader = new TracedReader(_cache, _senders, Trace);
        _cluster.Happened = (Action)_reader.Look + _senders.Look;
        _reader.Read(loadSeconds: 0);
        _senders.Remove(_cluster.Draw(Available));
    }

    private VirtualCache? StartSender(VirtualMachine? machine = null) =>
        _senders.All.Count == TracedSenders.MaxCount
            ? null
            : _senders.Add(
                new VirtualCache(_cluster, machine ?? _cluster.Add(MemberOptions, _bystander), _options)
            );

    private void Work(double seconds)
    {
        for (var end = _cluster.Seconds + seconds; _cluster.Seconds < end; )
        {
            if (_cache.IsAvailable)
            {
                _reader.Read(loadSeconds: _cluster.Draw([0, 0, 2]) * Random.NextDouble());
            }

            if (Random.Next(3) == 0 && Available.Length > 0)
            {
                _senders.Remove(_cluster.Draw(Available));
            }

            _cluster.Run(2 * Random.NextDouble());
        }
    }

    private void Split()
    {
        var side = Serving.Take(_cluster.Draw([1, 1, 2])).ToArray();
        _cluster.Split([.. side.Select(sender => sender.Machine)]);
        Work(_cluster.Draw([4, 12, 20]));

        if (Random.Next(4) == 0 && side.Length > 0)
        {
            side[0].Machine.Crash();
            StartSender(side[0].Machine);
        }

        // An instance that is paused lets the next catch-up fail.
        Serving.LastOrDefault()?.Process.Pause(_cluster.Draw([0, 5]));
        _cluster.Network.Heal();
        Work(6);
    }

    /// <summary>A tool comes and goes meanwhile, whose removal the reader can only get by a catch-up.</summary>
    private void PauseReader()
    {
        var seconds = _cluster.Draw([2, 4, 9]);
        _cache.Process.Pause(seconds);

        if (StartSender() is { } tool)
        {
            _senders.Remove(tool);
            _cluster.After(0.5, Random.Next(3) == 0 ? tool.Machine.Crash : () => tool.Stop());
        }

        Work(seconds + 2);
    }

    private void PauseSender()
    {
        Available.FirstOrDefault()?.Process.Pause(_cluster.Draw([3, 7]));
        Work(8);
    }

    private void Stop()
    {
        Available.FirstOrDefault()?.Stop(finishSeconds: _cluster.Draw([0, 3]));
        StartSender();
        Work(4);
    }

    private void Crash()
    {
        var machine = Available.FirstOrDefault()?.Machine;
        machine?.Crash();
        Work(_cluster.Draw([0.1, 3]));
        StartSender(machine);
    }

    /// <summary>An instance leaves, and is cut off while it finishes its requests. Later another takes its address.</summary>
    private void CutOffLeaver()
    {
        if (Available is [var leaver, ..])
        {
            leaver.Stop(finishSeconds: 10);
            Work(1);
            _cluster.Split(leaver.Machine);
            Work(_cluster.Draw([18, 18, 48]));
            leaver.Machine.Crash();
            _cluster.Network.Heal();
            StartSender(leaver.Machine);
        }
    }
}
