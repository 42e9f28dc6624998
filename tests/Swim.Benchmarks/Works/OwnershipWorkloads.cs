using System.Net;
using Swim.Partitioning;

namespace Swim.Benchmarks;

/// <summary>Keys that are divided between members.</summary>
internal abstract class OwnershipWorkload(int members, OwnershipStrategy strategy) : Workload(members)
{
    private readonly OwnershipOptions _options = new() { Strategy = strategy };

    /// <summary>All members, in their order.</summary>
    protected ChosenMember[] All { get; } =
    [
        .. Enumerable
            .Range(0, members)
            .Select(number => new ChosenMember(Member(0x0A000001 + (uint)number), 1, $"zone {number % 3}")),
    ];

    protected MapMaker NewMaker() => new(_options);

    protected OwnershipMap Map(MapMaker maker, OwnershipMap before, ChosenMember[] members) =>
        maker.Next(before, members, All[0].Identity)
        ?? throw new InvalidOperationException("The members must have changed.");

    private static NodeIdentity Member(uint address) =>
        new(
            new IPEndPoint(
                new IPAddress([
                    (byte)(address >> 24),
                    (byte)(address >> 16),
                    (byte)(address >> 8),
                    (byte)address,
                ]),
                7946
            ),
            1
        );
}

/// <summary>The owner of a number, each time another one.</summary>
internal sealed class OwnerOfNumber : OwnershipWorkload
{
    private readonly OwnershipMap _map;
    private ulong _key;

    public OwnerOfNumber(int members)
        : base(members, OwnershipStrategy.Rendezvous) => _map = Map(NewMaker(), OwnershipMap.Empty, All);

    public override void Run()
    {
        if (_map.OwnerOf(_key++) is null)
        {
            throw new InvalidOperationException("Every key must have an owner.");
        }
    }
}

/// <summary>
/// The owner of a number as a program without a map finds it: every member draws for the key, and the highest draw wins.
/// </summary>
internal sealed class OwnerByLoop(int members) : OwnershipWorkload(members, OwnershipStrategy.Rendezvous)
{
    private readonly ulong[] _seeds =
    [
        .. Enumerable.Range(0, members).Select(number => KeyHash.Of((ulong)number).Value),
    ];
    private ulong _key;

    public override void Run()
    {
        var key = KeyHash.Of(_key++).Value;
        var owner = -1;
        var highest = 0ul;

        for (var member = 0; member < _seeds.Length; member++)
        {
            var draw = Draws.At(_seeds[member], key);

            if (draw >= highest)
            {
                (owner, highest) = (member, draw);
            }
        }

        if (owner < 0)
        {
            throw new InvalidOperationException("Every key must have an owner.");
        }
    }
}

/// <summary>The owner of a text such as <c>user:12345</c>, one of many.</summary>
internal sealed class OwnerOfText : OwnershipWorkload
{
    private readonly string[] _keys = [.. Enumerable.Range(0, 1 << 16).Select(number => $"user:{number}")];
    private readonly OwnershipMap _map;
    private int _next;

    public OwnerOfText(int members)
        : base(members, OwnershipStrategy.Rendezvous) => _map = Map(NewMaker(), OwnershipMap.Empty, All);

    public override void Run()
    {
        if (_map.OwnerOf(_keys[_next++ & 0xFFFF]) is null)
        {
            throw new InvalidOperationException("Every key must have an owner.");
        }
    }
}

/// <summary>Three owners of a number, in three zones.</summary>
internal sealed class ThreeOwners : OwnershipWorkload
{
    private readonly OwnershipMap _map;
    private ulong _key;

    public ThreeOwners(int members, OwnershipStrategy strategy)
        : base(members, strategy) => _map = Map(NewMaker(), OwnershipMap.Empty, All);

    public override void Run()
    {
        if (_map.OwnersOf(_key++, 3).Count != 3)
        {
            throw new InvalidOperationException("Every key must have three owners.");
        }
    }
}

/// <summary>The map that a member makes when it learns of all others.</summary>
internal sealed class FirstMap(int members, OwnershipStrategy strategy) : OwnershipWorkload(members, strategy)
{
    public override void Run() => Map(NewMaker(), OwnershipMap.Empty, All);
}

/// <summary>The map after a member went, and the next time that after it came back.</summary>
internal sealed class NextMap : OwnershipWorkload
{
    private readonly MapMaker _maker;
    private readonly ChosenMember[] _fewer;
    private OwnershipMap _map;
    private bool _isFewer;

    public NextMap(int members)
        : base(members, OwnershipStrategy.Rendezvous)
    {
        _maker = NewMaker();
        _fewer = [.. All.Where((_, place) => place != members / 2)];
        _map = Map(_maker, OwnershipMap.Empty, All);
    }

    public override void Run()
    {
        _isFewer = !_isFewer;
        _map = Map(_maker, _map, _isFewer ? _fewer : All);
    }
}
