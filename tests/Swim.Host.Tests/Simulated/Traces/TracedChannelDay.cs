namespace Swim.Host.Tests.Simulated;

/// <summary>
/// One member publishes or sends to another while connections are reset, processes pause, and the network splits for so long that either
/// gives up or forgets the other. It asserts nothing: the model judges its trace.
/// </summary>
internal sealed class TracedChannelDay
{
    private const int BufferBytes = 256 << 10;

    private readonly VirtualCluster _cluster;
    private readonly int _randomSeed;
    private readonly bool _isTopic;
    private VirtualMachine _from = null!;
    private VirtualMachine _to = null!;
    private TracedSender _sender = null!;

    public TracedChannelDay(int randomSeed)
    {
        (_cluster, _randomSeed, _isTopic) = (new VirtualCluster(randomSeed), randomSeed, randomSeed % 4 != 0);

        // The trace is written at the sockets of TCP.
        _cluster.NeedTcp();
        Trace = new StepTrace(
            "channel",
            new
            {
                IsTopic = _isTopic,
                Room = BufferBytes / TracedSender.Unit,
                Weight = TracedSender.MessageBytes / TracedSender.Unit,
            }
        );
    }

    public StepTrace Trace { get; }

    private Random Random => _cluster.Random;

    public void Play()
    {
        Begin();

        for (var round = 0; round < 6; round++)
        {
            Work();
            Disturb(isLong: round % 3 == 1);
            Work();
            _cluster.Run(Random.NextDouble() * 1.5);
        }

        Work();
        (Random.Next(3) == 0 ? _from.Crash : (Action)(() => _from.Process.Stop()))();
        _cluster.Run(20);
    }

    private void Begin()
    {
        _from = _cluster.Start(OptionsOf(forgets: _randomSeed % 3 == 1));
        _to = _cluster.Start(OptionsOf(forgets: _randomSeed % 3 == 2), _from);
        _cluster.Run(5);
        _ = (_from.Messages, _to.Messages);
        _cluster.Run(1);
        _cluster.Degrade(0);
        var words = new ChannelWords(_cluster);
        _sender = new TracedSender(_from, _to, Trace, words);

        // The model takes the time 0 for no ping, so a message comes first. The receiver may or may not learn of the publisher in time.
        if (_isTopic)
        {
            _sender.Publish();
            _cluster.Run(_cluster.Draw([0, 2]));
        }

        var receiver = new TracedReceiver(_to, _from, Trace, words);
        _cluster.Happened = (Action)_sender.Look + receiver.Look;
    }

    private static SwimNodeOptions OptionsOf(bool forgets) =>
        Defaults with
        {
            Config = SwimConfig.Lan() with { RemoveDownAfter = TimeSpan.FromSeconds(forgets ? 8 : 86_400) },
            Messaging = new() { BufferBytes = BufferBytes, ResumeTime = TimeSpan.FromSeconds(5) },
        };

    private void Work()
    {
        for (var count = _cluster.Draw([1, 2, 6]); count > 0 && !_from.Process.IsPaused; count--)
        {
            (_isTopic ? _sender.Publish : (Action)_sender.SendIfRoom)();
            _cluster.Run(_cluster.Draw([0, 0.002, 0.3]) * Random.NextDouble());
        }
    }

    private void Disturb(bool isLong)
    {
        var machine = _cluster.Draw([_from, _to]);

        if (isLong)
        {
            Split(_cluster.Draw([15, 45, 45]));
        }
        else if (Random.Next(3) == 0)
        {
            machine.Process.Pause(_cluster.Draw([0.5, 3]));
        }
        else
        {
            machine
                .Messages.Sockets.ToList()
                .ForEach(socket => socket.Reset(tellsOther: Random.Next(2) == 0));
        }
    }

    private void Split(double seconds)
    {
        _cluster.Split(_from);

        for (var part = 0; part < 3; part++)
        {
            Work();
            _cluster.Run(seconds / 3);
        }

        _cluster.Network.Heal();

        for (var waited = 0; waited < 120 && !_cluster.IsWhole; waited++)
        {
            _cluster.Run(0.5);
        }
    }
}
