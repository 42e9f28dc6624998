using Swim.Caching;

namespace Swim.Features.Tests;

/// <summary>The instances that remove the key of a traced cache. They are numbered from 1, and the value is the count of their removals.</summary>
internal sealed class TracedSenders(VirtualCluster cluster, StepTrace trace)
{
    public const string Key = "price";
    public const int MaxCount = 5;

    private readonly List<NodeIdentity> _identities = [];
    private readonly List<(int Number, Task<bool> Waiting)> _waits = [];
    private long _lineAt = cluster.Ticks;

    public List<VirtualCache> All { get; } = [];

    public int Value { get; private set; }

    /// <summary>Whether a call to this sender is an open request of the reader's catch-up.</summary>
    public Func<NodeIdentity, SwimMessage, bool> IsRequest { get; set; } = (_, _) => false;

    public int NumberOf(NodeIdentity sender) => _identities.IndexOf(sender) + 1;

    /// <summary>The numbers of the chosen senders, in order.</summary>
    public int[] Numbers(Func<NodeIdentity, bool> isChosen) =>
        [.. _identities.Where(isChosen).Select(NumberOf)];

    /// <summary>Like <see cref="Numbers"/>, but a sender that has not started is chosen too.</summary>
    public int[] NumbersOrUnstarted(Func<NodeIdentity, bool> isChosen) =>
        [.. Numbers(isChosen), .. Enumerable.Range(All.Count + 1, MaxCount - All.Count)];

    public VirtualCache Add(VirtualCache sender)
    {
        var identity = sender.Machine.Identity;
        All.Add(sender);
        _identities.Add(identity);
        WatchedTopic.Of(sender.Backplane.Driver).Taken = message => Take(identity, message);
        return sender;
    }

    /// <summary>Adds a step to the trace, after the time that has passed since the last one.</summary>
    public void AddLine(string at, string op, object? argument = null)
    {
        if (cluster.Ticks > _lineAt)
        {
            trace.Add("clock", "Pass", cluster.Ticks - _lineAt);
            _lineAt = cluster.Ticks;
        }

        trace.Add(at, op, argument);
    }

    /// <summary>The model counts all ages from now.</summary>
    public void StartClock() => _lineAt = cluster.Ticks;

    public void Remove(VirtualCache sender)
    {
        Value++;
        AddLine("sender", "Remove", All.IndexOf(sender) + 1);
        sender.Memory.Remove(Key);

        if (sender.Backplane.Options.WaitForAllInstances)
        {
            _waits.Add((Value, sender.Backplane.WaitForInstancesAsync()));
        }
    }

    /// <summary>Writes the removals whose wait has succeeded since the last look.</summary>
    public void Look()
    {
        foreach (var wait in _waits.FindAll(one => one.Waiting.IsCompleted))
        {
            _waits.Remove(wait);

            if (wait.Waiting.Result)
            {
                AddLine("sender", "Return", wait.Number);
            }
        }
    }

    private void Take(NodeIdentity sender, SwimMessage message)
    {
        if (message is { Kind: SwimMessageKind.Message, Payload.Span: [(byte)CacheMessageKind.Removals, ..] })
        {
            AddLine("sender", "Note", new { by = NumberOf(sender), from = NumberOf(message.Sender) });
        }
        else if (message.Kind == SwimMessageKind.Call && IsRequest(sender, message))
        {
            AddLine("sender", "Answer", NumberOf(sender));
        }
    }
}
