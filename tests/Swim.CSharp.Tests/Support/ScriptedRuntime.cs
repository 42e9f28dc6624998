namespace Swim.CSharp.Tests.Support;

/// <summary>A runtime with streams. It keeps all that it is asked for, and then does what the test says.</summary>
internal sealed class ScriptedRuntime : ISwimRuntime<NodeIdentity>
{
    private readonly List<OutgoingPacket<NodeIdentity>> _datagrams = [];

    public Func<bool> HasStream { get; set; } = () => true;
    public Action? OnSend { get; init; }
    public Action? OnSchedule { get; init; }
    public Action? OnDeliver { get; init; }
    public Action<SwimEventKind>? OnNotify { get; init; }

    public Queue<OutgoingPacket<NodeIdentity>> Streamed { get; } = [];
    public List<SwimTimer<NodeIdentity>> Scheduled { get; } = [];
    public List<SharedItem<NodeIdentity>> Delivered { get; } = [];

    /// <summary>For each packet over a stream, whether it was an answer.</summary>
    public List<bool> Answers { get; } = [];

    /// <summary>How often a stream was asked for.</summary>
    public int Tries { get; private set; }

    /// <summary>Takes the datagrams.</summary>
    public List<OutgoingPacket<NodeIdentity>> Datagrams() => Take(_datagrams, _ => true);

    /// <summary>Takes the timers of a kind.</summary>
    public List<SwimTimer<NodeIdentity>> Timers(string kind) =>
        Take(Scheduled, timer => timer.Kind() == kind);

    /// <summary>Gives a member what was sent to it, and returns how many packets that were.</summary>
    public int CarryTo(SwimInstance<NodeIdentity> to, ScriptedRuntime runtime)
    {
        var (streamed, datagrams) = (
            Streamed.ToList(),
            Datagrams().FindAll(packet => packet.Destination == to.Identity)
        );
        Streamed.Clear();
        streamed.ForEach(packet =>
            Assert.Equal(SwimError.None, to.HandleStreamData(packet.Data.Span, runtime))
        );
        datagrams.ForEach(packet => Assert.InRange(packet.Data.Length, 1, 1_200));
        datagrams.ForEach(packet => Assert.Equal(SwimError.None, to.HandleData(packet.Data.Span, runtime)));
        return streamed.Count + datagrams.Count;
    }

    public bool TrySendOverStream(NodeIdentity destination, ReadOnlySpan<byte> data, bool isAnswer)
    {
        Tries++;
        if (!HasStream())
        {
            return false;
        }

        Streamed.Enqueue(new(destination, data.ToArray()));
        Answers.Add(isAnswer);
        return true;
    }

    public void SendTo(NodeIdentity destination, ReadOnlySpan<byte> data)
    {
        _datagrams.Add(new(destination, data.ToArray()));
        OnSend?.Invoke();
    }

    public void Deliver(SharedItem<NodeIdentity> item)
    {
        Delivered.Add(item);
        OnDeliver?.Invoke();
    }

    public void Schedule(SwimTimer<NodeIdentity> timer, TimeSpan after)
    {
        Scheduled.Add(timer);
        OnSchedule?.Invoke();
    }

    public void Notify(in SwimEvent<NodeIdentity> occurred) => OnNotify?.Invoke(occurred.Kind);

    private static List<T> Take<T>(List<T> all, Predicate<T> isWanted)
    {
        var wanted = all.FindAll(isWanted);
        all.RemoveAll(isWanted);
        return wanted;
    }
}
