namespace Swim.Web.Tests.Simulated;

/// <summary>Instances serve <see cref="HubUsers"/>, and <see cref="HubHistory"/> judges each message.</summary>
internal sealed class HubWorkload : Workload
{
    private readonly HubHistory _history;
    private readonly HubUsers _users;
    private readonly Dictionary<VirtualProcess, VirtualHub> _hubs = [];

    public HubWorkload(FaultRun run)
        : base(run)
    {
        _history = new HubHistory(run);
        _users = new HubUsers(run, _history) { DrawSender = () => Draw(one => one.IsAvailable) };
    }

    public override double Pace => 0.25;

    public override bool HasRecovered => Now > Run.CalmSince + Run.Recovery(HubHistory.RecoverySeconds) + 5;

    public override Guarantee[] Guarantees => [Guarantee.HubDelivery];

    public override IEnumerable<Floor> Floors =>
        [new("promised hub messages", _history.Kept, LeastMean: 500)];

    public override void Attach(VirtualProcess process)
    {
        var hub = new VirtualHub(process);
        _hubs[process] = hub;
        process.Log.OnLog += entry => _history.Logged(hub, entry);
    }

    public override void Started(VirtualProcess process)
    {
        if (Random.Next(2) == 0)
        {
            _users.Connect(_hubs[process]);
        }
    }

    public override void Stopping(VirtualProcess process) => _users.DisconnectAll(_hubs[process]);

    public override void Ended(VirtualProcess process) => _users.DisconnectAll(_hubs[process]);

    public override void RunTool(VirtualProcess tool) => _users.Send(_hubs[tool]);

    public override void Work()
    {
        if (Draw(one => one.IsAvailable) is { } hub)
        {
            _users.Send(hub);

            if (Random.Next(3) == 0)
            {
                _users.ChangeGroup(hub);
            }
        }

        if (Random.Next(_users.Count < 8 ? 2 : 40) == 0 && Draw(one => one.IsServing) is { } server)
        {
            _users.Connect(server);
        }

        if (Random.Next(40) == 0)
        {
            _users.DisconnectOne();
        }

        Assert.True(_history.Fault is null, _history.Fault);
    }

    public override void Finish()
    {
        Cluster.Run(7);
        _users.End();
        Assert.True(_history.Fault is null, _history.Fault);
        Assert.True(_history.Kept > 50, $"Only {_history.Kept} messages were promised and arrived.");
    }

    private VirtualHub? Draw(Predicate<VirtualProcess> fits) =>
        Fleet.Running.FindAll(fits) is [_, ..] processes ? _hubs[Random.Draw(processes)] : null;
}
