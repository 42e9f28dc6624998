using Swim.Core;

namespace Swim;

// R17.6 to R17.8
/// <content>What a host needs to hand items over when a member joins or leaves. The core itself stays silent after a leave.</content>
public sealed partial class SwimInstance<TIdentity>
{
    internal IPacketTap<TIdentity>? Tap
    {
        get => _effects.Tap;
        set => _effects.Tap = value;
    }

    /// <summary>The record by which others know this member, or by which they learn that it has left.</summary>
    internal MemberRecord<TIdentity> OwnRecord =>
        _driver.State.HasLeft
            ? MemberRecord.normal(Config.DownIsFinal, MemberRecord.left(Identity))
            : MemberRecord.alive(Identity, _driver.State.Incarnation);

    internal int SizeOf(in Packet<TIdentity> packet) => Packet.size(_driver.Rules, packet);

    internal int SizeOf(SharedItem<TIdentity> item) => Packet.itemSize(_driver.Rules, item);

    internal int SizeOf(MemberRecord<TIdentity> record) => _driver.Rules.Sizes.MemberSize(record);

    internal bool AcceptsBroadcasts(TIdentity receiver) => _driver.Rules.AcceptsBroadcasts.Invoke(receiver);

    /// <summary>Encodes and sends a packet that the host has built, without a step of the core.</summary>
    internal void Send(in Packet<TIdentity> packet, ISwimRuntime<TIdentity> runtime)
    {
        using var _ = Enter();
        _effects.Begin(runtime);
        _effects.Asking = packet.Header.Destination;
        _effects.Write(packet);
        _effects.Asking = default;
        _effects.End();
    }

    /// <summary>Sets a key, also after the leave. The value's version is at least <paramref name="time"/>.</summary>
    /// <param name="isPastLimit">R17.10: whether the write may exceed the size limit that applies to the application's writes.</param>
    internal void SetStateAt(
        ulong time,
        string key,
        TIdentity owner,
        ReadOnlyMemory<byte> value,
        bool isPastLimit,
        ISwimRuntime<TIdentity> runtime
    ) =>
        Change(
            isPastLimit ? StateChange.SayPastLimit : StateChange.SayAt,
            new(SharedItemKind.State, Checked(key), owner, time, value.Length, Copied(value)),
            runtime
        );

    /// <summary>Publishes an event whose age begins now (R17.11), also after the leave.</summary>
    internal void PublishWithAge(
        string name,
        ReadOnlyMemory<byte> payload,
        ISwimRuntime<TIdentity> runtime
    ) =>
        Change(
            StateChange.SayEvent,
            new(SharedItemKind.Event, Checked(name), Identity, 0, payload.Length, Copied(payload))
            {
                Age = _protocol.Host?.AgeOf(0),
            },
            runtime
        );

    /// <summary>Stores an item that arrived in a handover. A state or an event is passed on if it is new.</summary>
    internal void Adopt(SharedItem<TIdentity> item, ISwimRuntime<TIdentity> runtime) =>
        Change(
            item.Kind switch
            {
                SharedItemKind.Event => StateChange.RestateEvent,
                SharedItemKind.Metadata => StateChange.RestateMetadata,
                _ => StateChange.Restate,
            },
            item,
            runtime
        );

    /// <summary>Offers the custom broadcast of a member that has left to the handler, and passes it on if it is new.</summary>
    internal void AdoptBroadcast(TIdentity sender, ReadOnlyMemory<byte> payload)
    {
        using var _ = Enter();
        _driver.Offer(sender, payload);
    }

    internal void SyncWith(TIdentity peer, ISwimRuntime<TIdentity> runtime) =>
        Change(StateChange.Fetch, new(SharedItemKind.State, "", peer, 0, 0, default), runtime);
}
