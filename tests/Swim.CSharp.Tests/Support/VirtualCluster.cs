namespace Swim.CSharp.Tests.Support;

/// <summary>Instances on one virtual clock. A packet takes a millisecond.</summary>
internal sealed class VirtualCluster<T>
    where T : IIdentity<T>
{
    // What is due at the same time: packets, then timers in their own order, then as arranged.
    private readonly PriorityQueue<Action, (TimeSpan At, bool IsTimer, SwimTimer<T>, long)> _agenda = new();
    private long _arranged;

    public TimeSpan Now { get; private set; }

    public List<Node> Nodes { get; } = [];

    /// <summary>Adds an instance, which announces itself to the first.</summary>
    public Node Add(SwimInstance<T> instance)
    {
        Nodes.Add(new Node(this, instance));
        if (Nodes is [var seed, .., var added])
        {
            instance.Announce(seed.Instance.Identity, added);
        }

        return Nodes[^1];
    }

    public void Run(double seconds)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        while (_agenda.TryPeek(out _, out var due) && due.At <= end)
        {
            Now = due.At;
            _agenda.Dequeue()();
        }

        Now = end;
    }

    internal sealed class Node(VirtualCluster<T> cluster, SwimInstance<T> instance) : ISwimRuntime<T>
    {
        private TimeSpan _frozenUntil;

        public SwimInstance<T> Instance => instance;

        /// <summary>For so long it loses its packets, and its timers wait.</summary>
        public void Freeze(double seconds) => _frozenUntil = cluster.Now + TimeSpan.FromSeconds(seconds);

        public void SendTo(T destination, ReadOnlySpan<byte> data)
        {
            Assert.InRange(data.Length, 1, instance.Config.MaxPacketSize);
            var (to, copy) = (
                cluster.Nodes.Find(other => other.Instance.Identity.HasSameAddress(destination))!,
                data.ToArray()
            );
            cluster._agenda.Enqueue(
                () => _ = cluster.Now < to._frozenUntil ? default : to.Instance.HandleData(copy, to),
                (cluster.Now + TimeSpan.FromMilliseconds(1), false, default, cluster._arranged++)
            );
        }

        public void Schedule(SwimTimer<T> timer, TimeSpan after) =>
            cluster._agenda.Enqueue(
                () => Fire(timer),
                (cluster.Now + after, true, timer, cluster._arranged++)
            );

        public void Notify(in SwimEvent<T> occurred) { }

        private void Fire(SwimTimer<T> timer)
        {
            if (cluster.Now < _frozenUntil)
            {
                Schedule(timer, _frozenUntil - cluster.Now);
            }
            else
            {
                instance.HandleTimer(timer, this);
            }
        }
    }
}
