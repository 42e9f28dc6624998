using Swim;

namespace Samples;

/// <summary>A network and a clock in memory, on which members run without sockets and without waiting.</summary>
internal sealed class MemoryNetwork<TIdentity>
    where TIdentity : IIdentity<TIdentity>
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    private readonly List<Host> _hosts = [];

    /// <summary>Is called with each member and each of its events.</summary>
    public Action<SwimInstance<TIdentity>, SwimEvent<TIdentity>>? Notified { get; init; }

    /// <summary>A member that gets no packets and whose clock stands still, as in a paused process.</summary>
    public SwimInstance<TIdentity>? Paused { get; set; }

    /// <summary>Adds a member, which asks the first one to let it join.</summary>
    public SwimInstance<TIdentity> Join(SwimInstance<TIdentity> member)
    {
        var host = new Host(member);

        if (_hosts is [var seed, ..])
        {
            member.Announce(seed.Member.Identity, host.Runtime);
        }

        _hosts.Add(host);
        return member;
    }

    public void Run(TimeSpan duration)
    {
        for (var passed = TimeSpan.Zero; passed < duration; passed += Tick)
        {
            foreach (var host in _hosts.Where(host => host.Member != Paused))
            {
                FireTimers(host);
                CarryOutRequests(host);
            }
        }
    }

    private static void FireTimers(Host host)
    {
        host.Now += Tick;

        while (host.Timers.TryPeek(out var timer, out var order) && order.Due <= host.Now)
        {
            host.Timers.Dequeue();
            host.Member.HandleTimer(timer, host.Runtime);
        }
    }

    private void CarryOutRequests(Host host)
    {
        while (host.Runtime.TryTakeTimer(out var wanted))
        {
            host.Timers.Enqueue(wanted.Timer, (host.Now + wanted.After, wanted.Timer));
        }

        while (host.Runtime.TryTakeEvent(out var occurred))
        {
            Notified?.Invoke(host.Member, occurred);
        }

        while (host.Runtime.TryTakePacket(out var packet))
        {
            var receiver = _hosts.Find(other => other.Member.Identity.HasSameAddress(packet.Destination));

            if (receiver is not null && receiver.Member != Paused)
            {
                receiver.Member.HandleData(packet.Data.Span, receiver.Runtime);
            }
        }
    }

    private sealed class Host(SwimInstance<TIdentity> member)
    {
        public SwimInstance<TIdentity> Member => member;
        public AccumulatingRuntime<TIdentity> Runtime { get; } = new();
        public PriorityQueue<SwimTimer<TIdentity>, (TimeSpan Due, SwimTimer<TIdentity>)> Timers { get; } =
            new();
        public TimeSpan Now { get; set; }
    }
}
