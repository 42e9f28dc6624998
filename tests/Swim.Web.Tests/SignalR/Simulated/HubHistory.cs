namespace Swim.Web.Tests.Simulated;

/// <summary>
/// Judges what the clients of a simulation receive by the promises of <c>docs/signalr.md</c>. A client gets only messages that are for it, once each,
/// and in their sender's order. It gets every message that was sent after its connection or its join had completed, unless the page's limits
/// allow the loss.
/// </summary>
internal sealed class HubHistory(FaultRun run)
{
    /// <summary>The time within which instances that have found each other again exchange their routes and the messages that they have kept.</summary>
    public const double RecoverySeconds = 10;

    // Without a fault, a message arrives within this time, even if a newcomer holds it back.
    private const double DeliverySeconds = 6;

    // A loss that recurs is logged once in this time.
    private const double LogSeconds = 10;

    private const int MessagesUnconfirmed = 91;

    private readonly List<Message> _messages = [];
    private readonly List<(VirtualHub Hub, double At, LogEntry Entry)> _reports = [];
    private readonly HashSet<(VirtualHub Sender, VirtualHub Owner)> _met = [];
    private readonly Dictionary<(VirtualClient, VirtualHub), int> _lastRead = [];
    private readonly Dictionary<VirtualClient, Dictionary<int, Contact>> _owed = [];

    /// <summary>What a sender knew of a client's instance when it sent.</summary>
    private enum Contact
    {
        None,
        Known,
        Forgotten,
    }

    /// <summary>The first promise that was broken.</summary>
    public string? Fault { get; private set; }

    /// <summary>How many of the promised messages have arrived.</summary>
    public int Kept { get; private set; }

    private double Now => run.Cluster.Seconds;

    public void Fail(string fault) => Fault ??= fault;

    public bool IsDisturbed(VirtualHub one, VirtualHub other, double from, double to) =>
        run.IsDisturbed(one.Process, other.Process, from, to, RecoverySeconds);

    public void Logged(VirtualHub hub, LogEntry entry)
    {
        if (
            entry.Id is VirtualHub.NotSent or VirtualHub.Missed or VirtualHub.NotJoined or MessagesUnconfirmed
        )
        {
            _reports.Add((hub, Now, entry));
        }
        else if (entry.Id is > VirtualHub.NotJoined and < 210)
        {
            Fail($"An error was logged at {hub}: {entry.Message} {entry.Exception}");
        }
    }

    /// <summary>Notes a message that is about to be sent, and returns its text.</summary>
    /// <param name="sender">The instance that sends the message.</param>
    /// <param name="group">The group of the message, if it has one.</param>
    /// <param name="mayGet">Whether a client may get the message at the time when this function is called.</param>
    /// <param name="mustGet">The clients that are promised the message.</param>
    public string Send(
        VirtualHub sender,
        string? group,
        Func<VirtualClient, bool> mayGet,
        IEnumerable<VirtualClient> mustGet
    )
    {
        var id = _messages.Count;
        _messages.Add(new Message(sender, Now, group, mayGet));

        foreach (var client in mustGet)
        {
            _owed.TryAdd(client, []);
            _owed[client][id] = ContactOf(sender, client.Hub);
        }

        return $"{id}";
    }

    /// <summary>R17.13: suspends the promise of a message whose send waits for its instance's admission.</summary>
    public void Hold(string text)
    {
        var id = int.Parse(text, null);
        _messages[id] = _messages[id] with { IsHeld = true };
    }

    /// <summary>Ends that wait. The message counts as sent now, or must reach nobody if its send has failed.</summary>
    public void Release(string text, bool hasSucceeded)
    {
        var id = int.Parse(text, null);
        _messages[id] = hasSucceeded
            ? _messages[id] with
            {
                IsHeld = false,
                At = Now,
            }
            : _messages[id] with
            {
                MayGet = _ => false,
            };
    }

    public void Read(VirtualClient client, string text)
    {
        var id = int.Parse(text, null);
        var message = _messages[id];
        var last = _lastRead.GetValueOrDefault((client, message.Sender), -1);
        _lastRead[(client, message.Sender)] = id;
        Kept += _owed.GetValueOrDefault(client)?.Remove(id) == true ? 1 : 0;

        if (id <= last)
        {
            Fail($"The order is wrong: {client} got message {id} of {message.Sender} after message {last}.");
        }
        else if (!message.MayGet(client))
        {
            Fail(
                $"The receiver is wrong: {client} got message {id} of {message.Sender}, which was not for it."
            );
        }
    }

    /// <summary>Ends the promises to a client, or only those of one group. A message that should have arrived by now counts as lost.</summary>
    public void Settle(VirtualClient client, string? group = null)
    {
        var owed = _owed.GetValueOrDefault(client) ?? [];

        foreach (
            var (id, contact) in owed.Where(one => group is null || _messages[one.Key].Group == group)
                .ToList()
        )
        {
            owed.Remove(id);
            var message = _messages[id];
            var wasOvertaken = _lastRead.GetValueOrDefault((client, message.Sender), -1) > id;

            if (
                (wasOvertaken || Now > DueAt(message, client.Hub)) && !MayBeLost(message, client.Hub, contact)
            )
            {
                Fail(
                    $"A message is lost: {client} never got message {id}, which {message.Sender} sent at {message.At:0.000} to '{message.Group}'."
                );
            }
        }
    }

    private Contact ContactOf(VirtualHub sender, VirtualHub owner)
    {
        if (!sender.Knows(owner))
        {
            return _met.Contains((sender, owner)) ? Contact.Forgotten : Contact.None;
        }

        _met.Add((sender, owner));
        return Contact.Known;
    }

    private double DueAt(Message message, VirtualHub owner)
    {
        var recovery = run.Recovery(RecoverySeconds);
        return run
            .Timeline.Between(
                message.Sender.Process,
                owner.Process,
                message.At - recovery,
                Now,
                Harm.Hindrance | Harm.Starvation
            )
            .Select(fault => fault.HindersUntil(message.Sender.Process, owner.Process) + recovery)
            .Append(message.At + DeliverySeconds)
            .Max();
    }

    /// <summary>A message may be lost only on a path that a fault has hit, and then only with its sender, or with a report.</summary>
    private bool MayBeLost(Message message, VirtualHub owner, Contact contact)
    {
        var sender = message.Sender;
        return message.IsHeld
            || !run.Promises(Guarantee.HubDelivery)
            || run.Fleet.MayMissNewcomer(sender.Process, owner.Process, message.At)
            || (
                sender != owner
                && IsDisturbed(sender, owner, message.At, message.At + DeliverySeconds)
                && (
                    sender.Process.EndedAt <= DueAt(message, owner)
                    || IsReported(message, owner)
                    || (contact != Contact.Known && IsOutOfReach(message, owner, contact))
                )
            );
    }

    /// <summary>
    /// Whether a log has reported the loss of a message. A report that an instance has vanished is not enough, because its messages follow if the instance
    /// returns.
    /// </summary>
    private bool IsReported(Message message, VirtualHub owner) =>
        _reports.Exists(report =>
            report.At >= message.At - LogSeconds
            && (
                report.Entry.Id == VirtualHub.Missed
                    ? report.Hub == owner && report.Entry.Message.Contains("a gap")
                    : report.Hub == message.Sender
            )
        );

    /// <summary>Whether a fault has kept the two from meeting, or the sender has reported the other as gone for longer than ResumeTime.</summary>
    private bool IsOutOfReach(Message message, VirtualHub owner, Contact contact)
    {
        var laterStart = Math.Max(message.Sender.Process.StartedAt, owner.Process.StartedAt);
        return (
                contact == Contact.None
                && IsDisturbed(message.Sender, owner, laterStart, laterStart + DeliverySeconds)
            )
            || _reports.Exists(report =>
                report.Hub == message.Sender
                && report.Entry.Id == VirtualHub.Missed
                && report.At <= message.At - run.Scenario.ResumeSeconds + 0.1
                && report.Entry.Message.Contains($"{owner.Machine.EndPoint}")
            );
    }

    private sealed record Message(
        VirtualHub Sender,
        double At,
        string? Group,
        Func<VirtualClient, bool> MayGet,
        bool IsHeld = false
    );
}
