using System.Net;
using Microsoft.FSharp.Core;
using Swim.Core;
using Swim.Foca;

namespace Swim.Released.User;

/// <summary>Members without sockets: the facade with an own transport, foca's packets, and the types of the core.</summary>
internal static class ByHand
{
    public static void Run()
    {
        Tour.Say("presets", string.Join(" ", Presets().Select(config => config.Faults().Any())));
        Tour.Say("a refused configuration", Fault(SwimConfig.Simple() with { IndirectProbes = 0 }));
        Meet("own identities", Shelf(1), Shelf(2), (self, config) => new(self, config, new ShelfCodec(), 1));
        Meet("nodes", Node(1), Node(2), (self, config) => new(self, config, NodeIdentityCodec.Instance, 2));

        foreach (var format in Enum.GetValues<FocaFormat>())
        {
            var protocol = FocaProtocol.ForNodes(format);
            Meet($"foca, {format}", Node(1), Node(2), (self, config) =>
                new(self, protocol.Adapt(config), protocol, 3)
            );
        }

        TakeSteps();
    }

    private static Shelf Shelf(int number) => new(number, 0);

    private static NodeIdentity Node(int number) => new(new IPEndPoint(IPAddress.Loopback, number), 1);

    private static SwimConfig[] Presets() =>
        [
            SwimConfig.Lan(),
            SwimConfig.Wan(),
            SwimConfig.Local(),
            SwimConfig.Simple(),
            SwimConfig.FocaLan(10),
            SwimConfig.FocaWan(10),
        ];

    private static string Fault(SwimConfig config)
    {
        try
        {
            config.Validate();
            return "none";
        }
        catch (ArgumentException refused)
        {
            return refused.Message;
        }
    }

    /// <summary>Two members hand their packets to each other until none is left.</summary>
    private static void Meet<TIdentity>(
        string title,
        TIdentity first,
        TIdentity second,
        Func<TIdentity, SwimConfig, SwimInstance<TIdentity>> create
    )
        where TIdentity : struct, IIdentity<TIdentity>
    {
        var config = SwimConfig.Lan();
        var members = new[] { create(first, config), create(second, config) };
        var runtimes = new[] { new AccumulatingRuntime<TIdentity>(), new AccumulatingRuntime<TIdentity>() };
        members[0].Announce(second, runtimes[0]);
        var errors = 0;

        for (var turn = 0; turn < 20; turn++)
        {
            var (from, to) = (turn % 2, 1 - (turn % 2));

            while (runtimes[from].TryTakePacket(out var packet))
            {
                errors += members[to].HandleData(packet.Data.Span, runtimes[to]) == SwimError.None ? 0 : 1;
            }
        }

        while (runtimes[0].TryTakeEvent(out var occurred))
        {
            Tour.Say($"{title}, event", $"{occurred.Kind} by {occurred.Cause}");
        }

        Tour.Say($"{title}, refused packets", errors);
        Tour.Say($"{title}, junk", members[0].HandleData([1, 2, 3], runtimes[0]));
        Tour.Say($"{title}, timers", runtimes[0].TryTakeTimer(out var timer) && timer.After > TimeSpan.Zero);
        members[0].LeaveCluster(runtimes[0]);
        var snapshot = members[0].Snapshot;
        Tour.Say($"{title}, left", $"{snapshot.HasLeft} {snapshot.ConnectionState} {snapshot.Members.Count}");
    }

    /// <summary>The protocol as a function, from C#.</summary>
    private static void TakeSteps()
    {
        var identities = new ShelfOperations();
        var rules = Rules.create(SwimConfig.Simple(), identities, new ShelfSizes());
        var state = State.create(Shelf(1), 42);
        var other = new MemberRecord<Shelf>(Shelf(2), 0, MemberStatus.Alive, null);
        var heard = Event<Shelf>.NewApplyMany(new ArraySegment<MemberRecord<Shelf>>([other]), true);

        var (after, effects) = Protocol.step(rules, state, heard);
        var history = new History<Shelf>(identities);
        history.Observe(heard, effects);
        var seen = new Observation<Shelf>(rules, state, heard, after, effects, history);
        Tour.Say("a step leads to", $"{after.Connection}, {effects.Count} effects");
        Tour.Say("broken checks", Checks.broken(seen).Length);
        Tour.Say("a timer", effects.Select(effect => effect.IsSchedule).Count(isTimer => isTimer));
        Tour.Say("another configuration", Rules.withConfig(SwimConfig.Lan(), rules).IsError);
    }

    private sealed class ShelfOperations : IIdentityOperations<Shelf>
    {
        public int AddressHash(Shelf identity) => identity.GetAddressHashCode();

        public ulong Fingerprint(Shelf identity) => (ulong)identity.Number;

        public FSharpValueOption<Shelf> Renew(Shelf identity) => FSharpValueOption<Shelf>.ValueNone;

        public FSharpValueOption<Shelf> RenewAbove(Shelf identity, Shelf rival) => Renew(identity);

        public bool SameAddress(Shelf left, Shelf right) => left.HasSameAddress(right);

        public bool SameIdentity(Shelf left, Shelf right) => left == right;

        public bool WinsAddressConflict(Shelf identity, Shelf other) => identity.WinsAddressConflict(other);
    }

    private sealed class ShelfSizes : ISizes<Shelf>
    {
        public int HeaderSize(in PacketHeader<Shelf> header) => 24;

        public int MemberSize(in MemberRecord<Shelf> record) => 11;
    }
}
