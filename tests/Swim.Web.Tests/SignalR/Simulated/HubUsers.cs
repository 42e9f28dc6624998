namespace Swim.Web.Tests.Simulated;

/// <summary>The clients of a simulation and the hub code that serves them: they connect, change groups, get messages and disconnect.</summary>
internal sealed class HubUsers(FaultRun run, HubHistory history)
{
    // A join waits for confirmations for 3.15 s at most, and a connection also for five seconds of its instance's start.
    private const double JoinSeconds = 3.2;
    private const double StartSeconds = 5;

    private static readonly string[] Users = ["ann", "bob", "cy", "dee"];

    // There are many, so that a join is often the first of its group at an instance.
    private static readonly string[] Groups = [.. Enumerable.Range(0, 12).Select(number => $"g{number}")];

    private readonly List<VirtualClient> _clients = [];
    private readonly List<VirtualClient> _connected = [];
    private readonly Dictionary<(VirtualClient, string), Membership> _memberships = [];
    private readonly List<(VirtualHub Hub, Task Task, string What)> _operations = [];
    private int _lastId;

    private enum Membership
    {
        Out,
        In,

        /// <summary>A change is under way, or has failed and may still take effect.</summary>
        Unsure,
    }

    public int Count => _clients.Count;

    /// <summary>Chooses the instance that tests a promise by sending a message as soon as the promise begins.</summary>
    public required Func<VirtualHub?> DrawSender { get; init; }

    private static CancellationToken None => CancellationToken.None;

    private VirtualCluster Cluster => run.Cluster;

    private double Now => Cluster.Seconds;

    public void Connect(VirtualHub hub)
    {
        _lastId++;
        var client = new VirtualClient(hub, $"c{_lastId}", Cluster.Draw(Users), Cluster.Random.Next(5) / 4);
        client.Received = text => history.Read(client, text);
        _clients.Add(client);
        var limit = Math.Max(Now, hub.Process.StartedAt + StartSeconds) + JoinSeconds;
        Follow(hub, hub.Manager.OnConnectedAsync(client), $"{client} connects", limit, Connected);

        void Connected(bool hasSucceeded)
        {
            if (_clients.Contains(client))
            {
                _connected.Add(client);
                TryAtOnce(sender => SendToConnection(sender, client));
            }
        }
    }

    public void DisconnectOne()
    {
        if (_connected.Count > 0 && Cluster.Draw(_connected) is { Hub.IsAvailable: true } client)
        {
            Disconnect(client);
        }
    }

    public void DisconnectAll(VirtualHub hub) =>
        _clients.FindAll(client => client.Hub == hub).ForEach(Disconnect);

    /// <summary>Changes a group of some client, mostly at the client's own instance.</summary>
    public void ChangeGroup(VirtualHub other)
    {
        if (_connected.Count == 0)
        {
            return;
        }

        var client = Cluster.Draw(_connected);
        var group = Cluster.Draw(Groups);
        var hub = Cluster.Random.Next(3) == 0 ? other : client.Hub;
        var before = MembershipOf(client, group);

        if (hub.IsAvailable && before != Membership.Unsure)
        {
            ChangeGroup(hub, client, group, isAdded: before == Membership.Out);
        }
    }

    public void Send(VirtualHub sender)
    {
        var user = Cluster.Draw(Users);
        var client = _connected.Count > 0 ? Cluster.Draw(_connected) : null;

        switch (Cluster.Random.Next(5))
        {
            case 0 when client is not null:
                SendToConnection(sender, client);
                break;
            case 1:
                Send(
                    sender,
                    one => one.UserIdentifier == user,
                    text => sender.Manager.SendUserAsync(user, text, [], None)
                );
                break;
            case 2:
                string[] excluded = client is null ? [] : [client.ConnectionId];
                Send(
                    sender,
                    one => one != client,
                    text => sender.Manager.SendAllExceptAsync(text, [], excluded, None)
                );
                break;
            default:
                SendToGroup(sender, Cluster.Draw(Groups));
                break;
        }
    }

    /// <summary>Judges all that is still open.</summary>
    public void End()
    {
        _clients.ForEach(client => history.Settle(client));

        foreach (
            var operation in _operations.Where(one => one.Hub.Process.IsRunning && !one.Task.IsCompleted)
        )
        {
            history.Fail($"This never ended: {operation.What}");
        }
    }

    private Membership MembershipOf(VirtualClient client, string group) =>
        _memberships.GetValueOrDefault((client, group));

    private void Disconnect(VirtualClient client)
    {
        run.Timeline.TellDetail($"{client} disconnects");
        history.Settle(client);
        _clients.Remove(client);
        _connected.Remove(client);

        if (client.Hub.IsAvailable)
        {
            _ = client.Hub.Manager.OnDisconnectedAsync(client);
        }
    }

    private void ChangeGroup(VirtualHub hub, VirtualClient client, string group, bool isAdded)
    {
        var began = Now;
        history.Settle(client, group);
        _memberships[(client, group)] = Membership.Unsure;
        var what = $"{hub} {(isAdded ? "adds" : "removes")} {client}, group {group}";
        var changing = isAdded
            ? hub.Manager.AddToGroupAsync(client.ConnectionId, group, None)
            : hub.Manager.RemoveFromGroupAsync(client.ConnectionId, group, None);
        Follow(hub, changing, what, hub == client.Hub ? Now + JoinSeconds : double.MaxValue, Changed);

        void Changed(bool hasSucceeded)
        {
            // An instance that cannot reach the client's instance treats the connection as closed.
            bool MayFail() =>
                hub != client.Hub
                && (
                    changing.Exception?.InnerException is SwimException
                    || history.IsDisturbed(hub, client.Hub, began, Now)
                    || run.Fleet.MayMissNewcomer(hub.Process, client.Hub.Process, began)
                );

            if (hasSucceeded && client.IsIn(group) == isAdded)
            {
                _memberships[(client, group)] = isAdded ? Membership.In : Membership.Out;
                TryAtOnce(sender => SendToGroup(sender, group));
            }
            else if (
                _connected.Contains(client)
                && hub.Process.Context.View.Phase != MemberPhase.Stopped
                && !MayFail()
            )
            {
                history.Fail($"This had no effect: {what}");
            }
        }
    }

    private void TryAtOnce(Action<VirtualHub> send)
    {
        if (DrawSender() is { } sender)
        {
            send(sender);
        }
    }

    private void SendToConnection(VirtualHub sender, VirtualClient client) =>
        Send(
            sender,
            one => one == client,
            text => sender.Manager.SendConnectionAsync(client.ConnectionId, text, [], None)
        );

    private void SendToGroup(VirtualHub sender, string group)
    {
        var members = _connected.Where(client => MembershipOf(client, group) == Membership.In);
        var text = history.Send(
            sender,
            group,
            client => MembershipOf(client, group) != Membership.Out,
            members
        );
        Sent(sender, sender.Manager.SendGroupAsync(group, text, DrawArguments(), None), text);
    }

    /// <summary>Returns random arguments. A few of them make a message longer than a datagram or a frame.</summary>
    private object[] DrawArguments() =>
        Cluster.Random.Next(20) == 0 ? [new string('x', Cluster.Draw([1200, 1200, 9000, 140_000]))] : [];

    private void Send(VirtualHub sender, Func<VirtualClient, bool> isFor, Func<string, Task> send)
    {
        var text = history.Send(sender, null, isFor, _connected.Where(isFor));
        Sent(sender, send(text), text);
    }

    private void Sent(VirtualHub sender, Task sending, string text)
    {
        if (sending.IsCompletedSuccessfully)
        {
            return;
        }

        Action<bool> ended = _ => { };

        if (sender.Process.Context.HoldsCalls)
        {
            history.Hold(text);
            ended = hasSucceeded => history.Release(text, hasSucceeded);
        }

        Follow(sender, sending, $"{sender} sends {text}", double.MaxValue, ended);
    }

    /// <summary>
    /// An operation may throw only an <see cref="IOException"/>, or be refused by a member that waits for admission. It must end by its limit unless its own
    /// process is held up.
    /// </summary>
    private void Follow(VirtualHub hub, Task task, string what, double limit, Action<bool> ended)
    {
        var began = Now;
        var waits = !hub.Process.Context.View.Permit.MayServe;
        run.Timeline.TellDetail(what);
        _operations.Add((hub, task, what));
        _ = task.ContinueWith(
            _ => Cluster.After(0, Judge),
            None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );

        void Judge()
        {
            var failure = task.Exception?.InnerException;
            run.Timeline.TellDetail($"{what}: {failure?.Message ?? "done"}");

            if (
                (
                    failure is not (null or IOException)
                    && !(waits && failure is SwimException or ObjectDisposedException)
                ) || (Now > limit && hub.Process.Scheduler.HeldUpUntil <= began)
            )
            {
                history.Fail($"This threw or took too long: {what} {failure}");
            }

            ended(failure is null);
        }
    }
}
