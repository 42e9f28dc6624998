using Swim.Web;
using Swim.Web.Presence;

namespace Swim.Web.Tests.Simulated;

/// <summary>R28: users come and go, and reconnect when their instance ends. <see cref="PresenceHistory"/> judges each instance all the time.</summary>
internal sealed class PresenceWorkload : Workload
{
    // The copies of lost instances end after ten seconds, and their users leave five seconds later.
    private const double RecoverySeconds = 18;

    // R28.3: the periodic request repairs a lost batch.
    private const double RepairSeconds = 7;

    private const string Crowd = "crowd";

    private readonly PresenceHistory _history;
    private readonly Dictionary<VirtualProcess, VirtualPresence> _instances = [];
    private readonly List<Client> _clients = [];
    private readonly Dictionary<string, double> _dataSetAt = [];
    private readonly Dictionary<VirtualProcess, double> _batchLostAt = [];
    private readonly int _crowdSize;
    private double _lastConnectedAt;
    private int _lostBatches;

    public PresenceWorkload(FaultRun run)
        : base(run)
    {
        _history = new PresenceHistory(() => Now) { MayLag = MayLag, MayKeepUsers = MayKeepUsers };

        // The number of users who never move lies above or below the limits of a frame and of a tick.
        _crowdSize = Random.Draw([0, 0, 100, 200, 200, 1100]);
        Cluster.Happened += TakeChanges;
    }

    public override double Pace => 0.4;

    public override bool HasRecovered => Now > Run.CalmSince + Run.Recovery(RecoverySeconds) + 5;

    public override Guarantee[] Guarantees => [Guarantee.NewestData];

    public override IEnumerable<Floor> Floors =>
        [
            new("promised answers of presence", _history.Kept, LeastMean: 2000),
            new("answers that a fault left open", _history.LeftOpen, LeastMean: 0),
            new("lost batches", _lostBatches, Run.Scenario.IsOrdinaryDay ? 0 : 0.3),
        ];

    public override void Attach(VirtualProcess process)
    {
        _instances[process] = new VirtualPresence(process);
        _instances[process].TrackMany(_crowdSize, CrowdOf(process));
    }

    public override void Stopping(VirtualProcess process) => MoveClients(process);

    public override void Ended(VirtualProcess process) => MoveClients(process);

    public override void Work()
    {
        TakeChanges();

        foreach (var instance in Serving().Where(one => one.IsReady))
        {
            _history.Check(instance, instance.Find);
        }

        Assert.True(_history.Fault is null, _history.Fault);

        if (Random.Next(_clients.Count < 8 ? 2 : 20) == 0)
        {
            Connect($"user{Random.Next(8)}", Random.Next(2) == 0 ? null : $"room{Random.Next(2)}");
        }

        if (Random.Next(6) == 0 && _clients.FindAll(one => one.Instance.IsServing) is [_, ..] clients)
        {
            Disconnect(Random.Draw(clients));
        }

        // Each run with faults loses at least one batch, so that the required minimum of losses does not depend on luck.
        var isLossDue = Random.Next(300) == 0 || (_lostBatches == 0 && Now >= Run.CalmSince);

        if (isLossDue && !Run.Scenario.IsOrdinaryDay && Serving() is [_, ..] serving)
        {
            LoseBatch(Random.Draw(serving));
        }
    }

    public override void Finish()
    {
        Assert.True(_history.Kept > 50, $"Only {_history.Kept} answers were promised.");

        foreach (var instance in Serving())
        {
            foreach (var process in Fleet.All)
            {
                var shown = Enumerable
                    .Range(0, _crowdSize)
                    .Count(number => instance.Find($"{CrowdOf(process)}{number}") is not null);
                Assert.True(
                    shown == (process.IsRunning ? _crowdSize : 0),
                    $"A wrong crowd is shown: {instance} has {shown} of the {_crowdSize} users of {process}."
                );
            }
        }
    }

    private static string CrowdOf(VirtualProcess process) =>
        $"{Crowd} {process.Machine.Number} {process.StartedAt} ";

    /// <summary>Makes an instance lose a batch, as the messenger does if the others cannot keep up.</summary>
    private void LoseBatch(VirtualPresence instance)
    {
        Timeline.Tell($"{instance} loses a batch");
        MoveClients(instance.Process);
        instance.LoseBatch();
        _batchLostAt[instance.Process] = Now;
        _lostBatches++;
    }

    private List<VirtualPresence> Serving() =>
        [.. Fleet.Running.Where(one => one.IsServing).Select(one => _instances[one])];

    private void TakeChanges()
    {
        foreach (var process in Fleet.Running)
        {
            var instance = _instances[process];

            if (instance.HasChanges)
            {
                instance
                    .TakeChanges()
                    .FindAll(change => !change.UserId.StartsWith(Crowd, StringComparison.Ordinal))
                    .ForEach(change => _history.Told(instance, change));
            }
        }
    }

    /// <summary>
    /// R28.7: whether an instance may still show users who have left. The timeout for a lost instance restarts after a pause, and the batches that a
    /// partition has held up can contain such a user.
    /// </summary>
    private bool MayKeepUsers(object instance) =>
        !Run.Scenario.HasTimes
        || Timeline.During(Harm.Silence, Now - RecoverySeconds, Now).Any(one => one.Until < Now);

    private bool MayLag(object instance, PresenceHistory.Stay stay)
    {
        var (reader, writer) = (
            ((VirtualPresence)instance).Process,
            ((VirtualPresence)stay.Instance).Process
        );
        var changedUntil = Math.Min(Now, stay.EndedAt + PresenceHistory.LeaveDelay + 2);

        // R28.6: a new instance takes the users who have just left from all others, so any fault can delay those.
        var isInherited =
            stay.EndedAt < Now
            && Now < reader.StartedAt + PresenceStart.MaxStall.TotalSeconds + 2 + PresenceHistory.LeaveDelay;
        return Run.IsDisturbed(reader, writer, Now, changedUntil, RecoverySeconds)
            || (
                isInherited
                && Timeline.Has(Harm.Hindrance, reader.StartedAt - Run.Recovery(RecoverySeconds), Now)
            )
            || (
                _batchLostAt.TryGetValue(writer, out var lostAt)
                && Now < lostAt + RepairSeconds + PresenceHistory.LeaveDelay
            )
            || (Now < reader.StartedAt + 2 && _lastConnectedAt > reader.StartedAt)
            || Fleet.All.Exists(one =>
                one.StoppingSince > Now - PresenceHistory.LeaveDelay
                && (Fleet.MayHaveEndedUntold(one, reader) || (isInherited && MayHaveToldNoSource(one)))
            );

        // A new instance can inherit only the users that another instance has been told of.
        bool MayHaveToldNoSource(VirtualProcess stopped) =>
            Fleet.Running.FindAll(source => source != reader) is [_, ..] sources
            && sources.TrueForAll(source => Fleet.MayHaveEndedUntold(stopped, source));
    }

    private void Connect(string user, string? room)
    {
        if (Serving() is not [_, ..] serving)
        {
            return;
        }

        var instance = Random.Draw(serving);
        var data = DrawData(user);
        List<PresenceHistory.Stay> stays = [_history.Begin(instance, "", user, data)];
        var handle = instance.Api.Track(user, data);

        if (room is not null)
        {
            stays.Add(_history.Begin(instance, room, user, null));
            handle.Join(room);
        }

        Timeline.TellDetail($"{user} connects to {instance} {room}");
        _lastConnectedAt = Now;
        _clients.Add(new(instance, user, room, handle, stays));
    }

    /// <summary>
    /// R28.5: returns new data for a user, or null. It never sets two values before the first has spread, because the machines' clocks would then decide
    /// which value is the newest.
    /// </summary>
    private string? DrawData(string user)
    {
        var last = _dataSetAt.GetValueOrDefault(user, double.NegativeInfinity);

        if (Random.Next(2) == 0 || Now < last + 3 || !Run.Promises(Guarantee.NewestData))
        {
            return null;
        }

        _dataSetAt[user] = Now;
        return $"since {Now:0.000}";
    }

    private void Disconnect(Client client)
    {
        Timeline.TellDetail($"{client.User} disconnects from {client.Instance}");
        _clients.Remove(client);
        client.Stays.ForEach(stay => stay.EndedAt = Now);

        if (client.Instance.Process.IsRunning)
        {
            client.Handle.Dispose();
        }
    }

    private void MoveClients(VirtualProcess from)
    {
        foreach (var client in _clients.FindAll(client => client.Instance.Process == from))
        {
            Disconnect(client);
            Cluster.After(0.01 + (Random.NextDouble() * 2.5), () => Connect(client.User, client.Room));
        }
    }

    private sealed record Client(
        VirtualPresence Instance,
        string User,
        string? Room,
        ISwimPresenceHandle Handle,
        List<PresenceHistory.Stay> Stays
    );
}
