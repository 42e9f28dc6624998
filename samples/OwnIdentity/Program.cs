using Samples;
using Swim;

// Only the identity needs code for its bytes. The codec writes all other fields of a packet.
var codec = new SwimIdentityCodec<Server>(
    (writer, server) =>
    {
        writer.Write(server.Name);
        writer.Write(server.Generation);
    },
    reader => new Server(reader.ReadString(), reader.ReadUInt32())
);

// As in foca, a member that was declared down can then come back only under a new identity.
var config = SwimConfig.Lan() with { DownIsFinal = true };

var network = new MemoryNetwork<Server> { Notified = Print };
network.Join(new(new Server("alice", 1), config, codec, randomSeed: 1));
network.Join(new(new Server("carol", 1), config, codec, randomSeed: 2));
var bob = network.Join(new(new Server("bob", 1), config, codec, randomSeed: 3));
network.Run(TimeSpan.FromSeconds(5));

Console.WriteLine("bob is paused");
network.Paused = bob;
network.Run(TimeSpan.FromSeconds(30));

Console.WriteLine("bob continues");
network.Paused = null;
network.Run(TimeSpan.FromSeconds(5));
Console.WriteLine($"bob is now {bob.Identity}, and knows {bob.MemberCount} others");

static void Print(SwimInstance<Server> member, SwimEvent<Server> occurred)
{
    if (
        member.Identity.Name == "alice"
        && occurred.Kind is (SwimEventKind.MemberUp or SwimEventKind.MemberDown)
    )
    {
        Console.WriteLine($"alice: {occurred.Kind} {occurred.Identity}");
    }
}

/// <summary>The name is the address, and the generation tells the processes at that address apart.</summary>
internal sealed record Server(string Name, uint Generation) : IIdentity<Server>
{
    public bool HasSameAddress(Server other) => Name == other.Name;

    // The hash must be the same in all processes, which that of a string is not.
    public int GetAddressHashCode() => Name.Aggregate(17, (hash, letter) => (hash * 31) + letter);

    public bool WinsAddressConflict(Server other) => Generation > other.Generation;

    public bool TryRenew(out Server renewed)
    {
        renewed = this with { Generation = Generation + 1 };
        return Generation < uint.MaxValue;
    }

    // Only the generation comes from the rival, so any further fields stay those of this process.
    public bool TryRenewAbove(Server rival, out Server renewed) =>
        (this with { Generation = rival.Generation }).TryRenew(out renewed);

    public override string ToString() => $"{Name}#{Generation}";
}
