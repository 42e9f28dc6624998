namespace Swim.CSharp.Tests.Support;

/// <summary>
/// One instance, with the test in the part of all other members: what arrives is written by hand, and what is
/// asked of the runtime is taken out and looked at.
/// </summary>
internal sealed class Driver
{
    public static readonly NodeIdentity Self = At(1);
    public static readonly NodeIdentity Peer = At(2);

    public Driver(SwimConfig? config = null, NodeIdentity? identity = null, ulong randomSeed = 1) =>
        Instance = new SwimInstance<NodeIdentity>(
            identity ?? Self,
            config ?? SwimConfig.Simple(),
            NodeIdentityCodec.Instance,
            randomSeed
        );

    public Driver(ScriptedHandler handler, SwimConfig? config = null) =>
        Instance = SwimInstance<NodeIdentity>.WithCustomBroadcast(
            Self,
            config ?? SwimConfig.Simple(),
            NodeIdentityCodec.Instance,
            1,
            handler
        );

    public SwimInstance<NodeIdentity> Instance { get; }

    public AccumulatingRuntime<NodeIdentity> Runtime { get; } = new();

    /// <summary>The first probe timer of a member that knows the peer.</summary>
    public static SwimTimer<NodeIdentity> ProbeTimer()
    {
        var driver = new Driver();
        driver.Instance.ApplyMany([Alive(Peer)], disseminate: false, driver.Runtime);
        return Assert.Single(driver.Timers()).Timer;
    }

    /// <summary>Makes members known, as if heard of long ago: nothing waits to be disseminated or taken.</summary>
    public Driver Knowing(params MemberRecord<NodeIdentity>[] members)
    {
        Instance.ApplyMany(members, disseminate: false, Runtime);
        Forget();
        return this;
    }

    /// <summary>Lets go of all that the runtime collected.</summary>
    public void Forget()
    {
        Packets();
        Timers();
        Events();
    }

    /// <summary>A packet from another member arrives; to this member unless said otherwise.</summary>
    public SwimError Receive(MessageKind kind, NodeIdentity from, params byte[][] broadcasts) =>
        Receive(Wire.Of(Header(kind, from, Instance.Identity), [], broadcasts));

    public SwimError Receive(Packet<NodeIdentity> packet) =>
        Instance.HandleData(Wire.Encode(packet), Runtime);

    /// <summary>Takes the packets that were sent.</summary>
    public List<Packet<NodeIdentity>> Packets() =>
        Drain<OutgoingPacket<NodeIdentity>>(Runtime.TryTakePacket).ConvertAll(Wire.Decode);

    /// <summary>Takes the timers that were set.</summary>
    public List<ScheduledTimer<NodeIdentity>> Timers() =>
        Drain<ScheduledTimer<NodeIdentity>>(Runtime.TryTakeTimer);

    /// <summary>Takes the events.</summary>
    public List<SwimEvent<NodeIdentity>> Events() => Drain<SwimEvent<NodeIdentity>>(Runtime.TryTakeEvent);

    /// <summary>Whatever went wrong, the instance still answers and asks.</summary>
    public void AssertGoesOn()
    {
        Forget();
        Assert.Equal(Self, Instance.Identity);
        Assert.Equal(SwimError.None, Receive(MessageKind.Ping, Peer));
        Instance.Announce(Peer, Runtime);
        Assert.Equal([MessageKind.Ack, MessageKind.Announce], Packets().Select(packet => packet.Header.Kind));
    }

    private delegate bool Take<T>(out T next);

    private static List<T> Drain<T>(Take<T> take)
    {
        List<T> all = [];
        while (take(out var next))
        {
            all.Add(next);
        }

        return all;
    }
}

internal static class TimerExtensions
{
    /// <summary>What kind of timer it is. Its text begins with it; nothing else about it is public.</summary>
    public static string Kind(this SwimTimer<NodeIdentity> timer) => timer.ToString().Split(' ', '(')[0];

    public static bool Is(this ScheduledTimer<NodeIdentity> timer, string kind) => timer.Timer.Kind() == kind;
}
