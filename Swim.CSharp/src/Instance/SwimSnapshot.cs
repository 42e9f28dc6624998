using System.Collections;
using Microsoft.FSharp.Core;
using Swim.Core;

namespace Swim;

/// <summary>
/// An immutable, consistent view of everything that one member knew about its cluster at one moment. It is
/// cheap to take, and any thread may read it.
/// </summary>
/// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
public sealed class SwimSnapshot<TIdentity>
    where TIdentity : IIdentity<TIdentity>
{
    private readonly State<TIdentity> _state;
    private readonly IIdentityOperations<TIdentity> _identities;

    internal SwimSnapshot(State<TIdentity> state, IIdentityOperations<TIdentity> identities)
    {
        _state = state;
        _identities = identities;
    }

    /// <summary>The identity of the member that took the snapshot.</summary>
    public TIdentity Identity => _state.Identity;

    /// <summary>The local member's incarnation number, which it raises to refute a suspicion.</summary>
    public ushort Incarnation => _state.Incarnation;

    /// <summary>
    /// The local member's connection to the cluster: Idle (alone), Active (knows other members) or Defunct
    /// (left or was declared Down).
    /// </summary>
    public ConnectionState ConnectionState => _state.Connection;

    /// <summary>Whether the local member has left the cluster, and is therefore Defunct.</summary>
    public bool HasLeft => _state.HasLeft;

    /// <summary>
    /// The local member's health score, from 0 (healthy) to <see cref="SwimConfig.MaxLocalHealth"/>. It rises
    /// when the member gets few answers or runs late, and slows down its probes.
    /// </summary>
    public int LocalHealth => _state.Health.Score;

    /// <summary>
    /// Whether the local member's process is running late or dropping packets. While it is, the member
    /// suspects no other member.
    /// </summary>
    public bool IsImpaired => _state.Health.IsImpaired;

    /// <summary>The other active (Alive or Suspect) members, in no particular order.</summary>
    /// <remarks>Corresponds to foca's <c>iter_members</c>.</remarks>
    public IReadOnlyList<MemberRecord<TIdentity>> Members =>
        new TableView(_state.Members, _state.Members.ActiveCount);

    /// <summary>The records of all other members, including Down ones.</summary>
    /// <remarks>Corresponds to foca's <c>iter_membership_state</c>.</remarks>
    public IReadOnlyList<MemberRecord<TIdentity>> MembershipState =>
        new TableView(_state.Members, _state.Members.Count);

    /// <summary>The number of membership updates that are queued for gossip.</summary>
    public int UpdatesBacklog => _state.Updates.Count;

    /// <summary>The number of custom broadcasts that are queued for gossip.</summary>
    public int CustomBroadcastBacklog => _state.Broadcasts.Count;

    /// <summary>
    /// The number of tombstones. A tombstone marks a removed member, so that a delayed packet cannot add it
    /// again.
    /// </summary>
    public int TombstoneCount => _state.Tombstones.Count;

    /// <summary>
    /// The active members that recently answered the local member's probes only through other members, which
    /// indicates a faulty direct link. Enumerating them scans all members.
    /// </summary>
    public IEnumerable<TIdentity> ImpairedLinks
    {
        get
        {
            for (var position = 0; position < _state.Members.ActiveCount; position++)
            {
                var row = _state.Members.Rows[position];

                if (row.LinkFaults == Core.LocalHealth.MaxLinkFaults)
                {
                    yield return row.Identity;
                }
            }
        }
    }

    /// <summary>
    /// Gets the record of the member at the address of <paramref name="identity"/>, whatever its status.
    /// </summary>
    /// <param name="identity">An identity with the address to look for.</param>
    /// <param name="member">The record; the default value if there is none.</param>
    /// <returns>Whether there is a record.</returns>
    public bool TryGetMember(TIdentity identity, out MemberRecord<TIdentity> member)
    {
        var position = MemberTable.find(_identities, identity, _state.Members);
        member = position < 0 ? default : _state.Members[position];
        return position >= 0;
    }

    /// <summary>Gets the raw metadata that a member has published about itself.</summary>
    /// <param name="identity">The identity of the member, or that of the one whose snapshot this is.</param>
    /// <param name="metadata">The metadata, or empty if the member has published none.</param>
    /// <returns>Whether metadata of the member is known.</returns>
    public bool TryGetMetadata(TIdentity identity, out ReadOnlyMemory<byte> metadata)
    {
        var item = FSharpValueOption<SharedItem<TIdentity>>.None;

        if (_identities.SameIdentity(identity, _state.Identity))
        {
            item = _state.Shared.Metadata;
        }
        else
        {
            var position = MemberTable.find(_identities, identity, _state.Members);

            if (position >= 0 && _identities.SameIdentity(_state.Members[position].Identity, identity))
            {
                item = _state.Members.Rows[position].Metadata;
            }
        }

        metadata = item.IsSome ? item.Value.Content : ReadOnlyMemory<byte>.Empty;
        return item.IsSome;
    }

    /// <summary>
    /// Gets the value of a key in the cluster's shared state, as known at the time of the snapshot.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value; empty if there is none.</param>
    /// <returns>Whether the key has a value.</returns>
    public bool TryGetState(string key, out ReadOnlyMemory<byte> value)
    {
        ArgumentNullException.ThrowIfNull(key);

        var wanted = new SharedItem<TIdentity>(
            SharedItemKind.State,
            key,
            _state.Identity,
            0,
            0,
            ReadOnlyMemory<byte>.Empty
        );

        var position = ItemTable.find(_identities, wanted, _state.Shared.Items);
        value = position < 0 ? ReadOnlyMemory<byte>.Empty : _state.Shared.Items[position].Content;
        return position >= 0 && !StateMark.IsRemoval(_state.Shared.Items[position]);
    }

    /// <summary>
    /// The members that are Down in the view of this one alone, because no other member confirmed it (R14.2, R14.7). Looks at all Down
    /// members when it is read.
    /// </summary>
    internal IEnumerable<TIdentity> UnconfirmedDowns =>
        Enumerable
            .Range(_state.Members.ActiveCount, _state.Members.Count - _state.Members.ActiveCount)
            .Select(position => _state.Members.Rows[position])
            .Where(row => row.Remarks.IsOurViewAlone)
            .Select(row => row.Identity);

    /// <summary>Whether the member at this address is Suspect, and another member cannot reach it either (R14.12, R14.13).</summary>
    internal bool IsUnreachable(TIdentity identity) => RowAt(identity) is { Suspicion.IsUnreachable: true };

    /// <summary>The active member that follows this member in the ring (R15.3).</summary>
    internal FSharpValueOption<TIdentity> Successor => Ring.successor(_identities, Identity, _state.Members);

    /// <summary>The keys that take room, removed ones included (R17.4).</summary>
    internal int StateCount => _state.Shared.Items.Usage.States.Items;

    /// <summary>Whether the member joined, and may still lack what the others know (R16.4).</summary>
    internal bool IsInFirstSync => _state.Sync.IsJoining;

    /// <summary>Whether a probe has failed without a word from any helper, and no member has answered since (R14.7).</summary>
    internal bool IsCallingRoll => _state.SilentPeriods > 0;

    /// <summary>The sum of all that the member knows, which its acknowledgements carry (R16.1).</summary>
    internal ulong Digest => _state.Digest;

    internal SharedData<TIdentity> Data => new(_state, _identities);

    /// <summary>Gets the member whose answer to a sync this one awaits.</summary>
    internal bool TryGetSyncPeer(out TIdentity peer)
    {
        var isSyncing = _state.Sync.Phase == SyncPhase.Syncing;
        peer = isSyncing ? _state.Sync.Peer.Value : default!;
        return isSyncing;
    }

    /// <summary>How much of the application's room its states take, from 0 to 1: by keys or by bytes, whichever is more (R17.10).</summary>
    internal double StateUtilization
    {
        get
        {
            var (used, room) = (_state.Shared.Items.Usage.Keys, _state.Room);
            return Math.Min(1, Math.Max((double)used.Items / room.Items, (double)used.Length / room.Length));
        }
    }

    /// <summary>Whether the member may have to drop the values of other members (R17.10).</summary>
    internal bool DoesStateOverflow => ItemRoom.overflows(_state.Room, _state.Shared.Items.Usage);

    /// <summary>What decides between two values of one version (R17.2).</summary>
    internal ulong FingerprintOf(TIdentity owner) => _identities.Fingerprint(owner);

    private Row<TIdentity>? RowAt(TIdentity address) =>
        MemberTable.find(_identities, address, _state.Members) is >= 0 and var position
            ? _state.Members.Rows[position]
            : null;

    /// <summary>
    /// The entries of the cluster's shared state, in no particular order. The library's own entries are left
    /// out.
    /// </summary>
    public IEnumerable<SharedItem<TIdentity>> States =>
        AllStates.Where(state => !state.Key.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal));

    /// <summary>The entries of the shared state, with those of the library.</summary>
    internal IEnumerable<SharedItem<TIdentity>> AllStates
    {
        get
        {
            var items = _state.Shared.Items;

            for (var position = 0; position < items.Count; position++)
            {
                if (items[position].Kind == SharedItemKind.State && !StateMark.IsRemoval(items[position]))
                {
                    yield return items[position];
                }
            }
        }
    }

    private sealed class TableView(MemberTable<TIdentity> table, int count)
        : IReadOnlyList<MemberRecord<TIdentity>>
    {
        public int Count => count;

        public MemberRecord<TIdentity> this[int index]
        {
            get
            {
                ArgumentOutOfRangeException.ThrowIfNegative(index);
                ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, count);
                return table[index];
            }
        }

        public IEnumerator<MemberRecord<TIdentity>> GetEnumerator()
        {
            for (var index = 0; index < count; index++)
            {
                yield return table[index];
            }
        }

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
