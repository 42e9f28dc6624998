using System.Globalization;
using System.Net;
using System.Text;
using Samples;
using Swim;

var network = new MemoryNetwork<NodeIdentity>();
Settings[] settings = [new("alice"), new("bob"), new("carol")];
var members = settings.Select((handler, index) => network.Join(Start(index + 1, handler))).ToList();
network.Run(TimeSpan.FromSeconds(5));

// The second version invalidates the first in Alice's queue, so the first is never sent.
members[0].AddBroadcast("colour=1=red"u8);
members[0].AddBroadcast("colour=2=green"u8);
Console.WriteLine($"broadcasts in alice's queue: {members[0].CustomBroadcastBacklog}");
network.Run(TimeSpan.FromSeconds(30));
Console.WriteLine($"broadcasts in all queues: {members.Sum(member => member.CustomBroadcastBacklog)}");

static SwimInstance<NodeIdentity> Start(int number, Settings handler)
{
    var identity = new NodeIdentity(IPEndPoint.Parse($"10.0.0.{number}:7946"), 1);
    return SwimInstance<NodeIdentity>.WithCustomBroadcast(
        identity,
        SwimConfig.Lan(),
        NodeIdentityCodec.Instance,
        (ulong)number,
        handler
    );
}

/// <summary>A newer version of a setting replaces an older one that is still waiting to be sent.</summary>
internal sealed record SettingKey(string Name, int Version) : IInvalidates<SettingKey>
{
    public bool Invalidates(SettingKey other) => Name == other.Name && Version > other.Version;
}

/// <summary>One member's copy of the settings. A broadcast is the text NAME=VERSION=VALUE.</summary>
internal sealed class Settings(string member) : IBroadcastHandler<NodeIdentity, SettingKey>
{
    private readonly Dictionary<string, int> _versions = [];

    public BroadcastVerdict Receive(
        ReadOnlySpan<byte> data,
        bool isLocal,
        NodeIdentity sender,
        out SettingKey? key
    )
    {
        key = null;

        // A later release may send another format. Invalid would also discard the broadcasts behind it in the packet.
        if (
            Encoding.UTF8.GetString(data).Split('=', 3) is not [var name, var digits, var value]
            || !int.TryParse(digits, CultureInfo.InvariantCulture, out var version)
        )
        {
            return BroadcastVerdict.Stale;
        }

        // Gossip repeats each broadcast, and it ends only because the members call the repetitions stale.
        if (version <= _versions.GetValueOrDefault(name))
        {
            return BroadcastVerdict.Stale;
        }

        _versions[name] = version;
        Console.WriteLine($"{member}: {name} is {value}");
        key = new SettingKey(name, version);
        return BroadcastVerdict.Fresh;
    }
}
