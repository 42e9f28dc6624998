using System.Buffers.Binary;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Web.RateLimiting;

/// <summary>What this instance knows of another instance that has rate limiters.</summary>
internal sealed class LimitPeer(NodeIdentity identity)
{
    public NodeIdentity Identity => identity;

    public ulong Id { get; } = IdOf(identity);

    public LimitRole Role { get; set; }

    /// <summary>The role of this instance that the peer has last confirmed.</summary>
    public LimitRole Seen { get; set; }

    /// <summary>Until when this instance waits for the peer's counts; zero if none are due.</summary>
    public long AwaitedUntil { get; set; }

    /// <summary>When the peer was last sent a handover.</summary>
    public long? ToldAt { get; set; }

    /// <summary>The calls to this peer; null until the first.</summary>
    public OwnerLink? Link { get; set; }

    public static ulong IdOf(NodeIdentity identity)
    {
        Span<byte> bytes = stackalloc byte[26];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, identity.AddressBits);
        BinaryPrimitives.WriteUInt16BigEndian(bytes[16..], (ushort)identity.Port);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[18..], identity.Generation);
        return KeyHash.Of(bytes).Value;
    }
}

/// <summary>
/// R27.1: the instances with rate limiters, and the owner of each shard. A shard is a fixed part of all keys, and its owner keeps their counts.
/// </summary>
internal sealed class OwnerRoster
{
    private readonly LimitPeer?[] _owners = new LimitPeer?[LimitKey.Shards];

    /// <summary>This instance. It has no address until its member has started.</summary>
    public LimitPeer Self { get; set; } = new(default) { Role = LimitRole.Guest };

    public PeerTable<LimitPeer> Peers { get; } = new(identity => new(identity));

    public int Instances => Peers.Count + 1;

    /// <summary>R27.3: whether this instance is an owner, and no counts are on their way to it.</summary>
    public bool IsCounting { get; set; }

    /// <summary>Returns the owner of a key; null while no instance is known to be an owner.</summary>
    public LimitPeer? OwnerOf(LimitKey key) => _owners[key.Shard];

    public bool Counts(LimitKey key) => IsCounting && OwnerOf(key) == Self;

    /// <summary>Gives each shard to the owner with the highest hash for it, and returns whether any has moved.</summary>
    public bool Assign()
    {
        // A new instance knows its peers before their roles. A guest takes such peers for owners, as most are, so that it can ask them at once.
        var unknown = Self.Role == LimitRole.Guest ? LimitRole.Owner : LimitRole.Guest;
        var owners = Peers
            .All.Append(Self)
            .Where(peer => (peer.Role == LimitRole.Unknown ? unknown : peer.Role) == LimitRole.Owner)
            .ToList();
        var hasMoved = false;

        for (var shard = 0; shard < _owners.Length; shard++)
        {
            var owner = owners.MaxBy(peer => KeyHash.Of(peer.Id ^ (ulong)shard).Value);
            hasMoved |= owner != _owners[shard];
            _owners[shard] = owner;
        }

        return hasMoved;
    }
}
