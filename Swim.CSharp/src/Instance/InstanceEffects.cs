using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using Swim.Core;

namespace Swim;

/// <summary>
/// Turns the effects of a <see cref="SwimInstance{TIdentity}"/> into bytes, calls of the runtime and questions to
/// the broadcast handler.
/// </summary>
internal sealed class InstanceEffects<TIdentity>(
    IPacketFormat<TIdentity> format,
    BroadcastAdapter<TIdentity> broadcasts,
    int maxPacketSize
) : IEffectHandler<TIdentity>
    where TIdentity : IIdentity<TIdentity>
{
    private static byte[]? _spareStreamBuffer;

    private readonly Queue<TIdentity> _unreachable = new();
    private byte[] _buffer = new byte[maxPacketSize];
    private int _maxPacketSize = maxPacketSize;
    private ISwimRuntime<TIdentity>? _runtime;
    private ExceptionDispatchInfo? _thrown;

    /// <summary>Sees what is sent, if set.</summary>
    public IInstanceWatcher<TIdentity>? Watcher { get; set; }

    public IPacketTap<TIdentity>? Tap { get; set; }

    /// <summary>What the broadcast handler threw when it last failed on data from the network, if ever.</summary>
    public Exception? LastBroadcastException { get; private set; }

    /// <summary>The last item whose content needed a stream that the runtime did not provide.</summary>
    public SharedItem<TIdentity>? LastItemWithoutStream { get; private set; }

    /// <summary>The member whose packet over a stream causes the effects, while it is one.</summary>
    public TIdentity? Asking { get; set; }

    /// <summary>The effects that follow are for this runtime.</summary>
    public void Begin(ISwimRuntime<TIdentity> runtime)
    {
        _runtime = runtime;
        _thrown = null;
    }

    /// <summary>
    /// All effects were handed out. A runtime that throws does not make the rest of them lost: its first exception
    /// is thrown now.
    /// </summary>
    public void End()
    {
        _runtime = null;
        _thrown?.Throw();
    }

    /// <summary>Takes a member to which no stream led, and that was not told to the core yet.</summary>
    public bool TryTakeUnreachable([MaybeNullWhen(false)] out TIdentity peer) =>
        _unreachable.TryDequeue(out peer);

    /// <summary>Packets are up to that long from now on.</summary>
    public void SetMaxPacketSize(int size)
    {
        _maxPacketSize = size;

        if (_buffer.Length < size)
        {
            _buffer = new byte[size];
        }
    }

    public SwimError Send(in Packet<TIdentity> packet)
    {
        return
            Packet.header(packet).Kind == MessageKind.ItemRequest
            && Tap?.TryDeferRequest(packet.Header.Destination, packet.Items) == true
            ? SwimError.None
            : Write(packet);
    }

    public SwimError Write(in Packet<TIdentity> packet) =>
        packet.Channel == PacketChannel.Stream
            ? SendOverStream(packet)
            : Send(packet, _buffer.AsSpan(0, _maxPacketSize));

    // Few packets go over streams, and a buffer of their own would be half of the memory of a member.
    private SwimError SendOverStream(in Packet<TIdentity> packet)
    {
        var buffer = Interlocked.Exchange(ref _spareStreamBuffer, null)
            ?? new byte[Sending.MaxStreamPacketSize];
        var error = Send(packet, buffer);
        Volatile.Write(ref _spareStreamBuffer, buffer);
        return error;
    }

    private SwimError Send(in Packet<TIdentity> packet, Span<byte> buffer)
    {
        var isEncoded = false;

        try
        {
            if (!format.TryEncode(packet, buffer, out var length))
            {
                return SwimError.Encode;
            }

            isEncoded = true;
            ref readonly var header = ref Packet.header(packet);
            Watcher?.Sent(header.Kind, length);

            if (packet.Channel == PacketChannel.Stream)
            {
                WriteToStream(packet, buffer[..length]);
            }
            else
            {
                _runtime!.SendTo(header.Destination, buffer[..length]);
            }
        }
#pragma warning disable CA1031 // A user's codec that throws cannot write the packet. What the runtime throws, End does.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            if (!isEncoded)
            {
                return SwimError.Encode;
            }

            Keep(exception);
        }

        return SwimError.None;
    }

    private void WriteToStream(in Packet<TIdentity> packet, ReadOnlySpan<byte> data)
    {
        var destination = packet.Header.Destination;
        var isAnswer = Asking is { } asking && asking.Equals(destination);

        if (_runtime!.TrySendOverStream(destination, data, isAnswer))
        {
            return;
        }

        _unreachable.Enqueue(destination);

        if (packet.Header.Kind is MessageKind.ItemRequest or MessageKind.Items)
        {
            LastItemWithoutStream = packet.Items.MaxBy(item => item.Length);
        }
    }

    public void Schedule(Swim.Core.Timer<TIdentity> timer, TimeSpan after)
    {
        try
        {
            _runtime!.Schedule(new SwimTimer<TIdentity>(timer), after);
        }
#pragma warning disable CA1031 // Thrown by End.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            Keep(exception);
        }
    }

    public void Notify(in SwimEvent<TIdentity> @event)
    {
        try
        {
            _runtime!.Notify(@event);
        }
#pragma warning disable CA1031 // Thrown by End.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            Keep(exception);
        }
    }

    public void Deliver(SharedItem<TIdentity> item)
    {
        try
        {
            _runtime!.Deliver(item);
        }
#pragma warning disable CA1031 // Thrown by End.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            Keep(exception);
        }
    }

    public OfferAnswer Offer(TIdentity sender, ReadOnlyMemory<byte> payload)
    {
        var verdict = broadcasts.Receive(payload.Span, isLocal: false, sender, out var key);

        return verdict switch
        {
            // The payload is part of a buffer that the caller of the instance owns.
            BroadcastVerdict.Fresh => OfferAnswer.NewFresh(key!, payload.ToArray()),
            BroadcastVerdict.Stale => OfferAnswer.Stale,
            _ => OfferAnswer.Invalid,
        };
    }

    public void OfferFailed(Exception failure) => LastBroadcastException = failure;

    private void Keep(Exception exception) => _thrown ??= ExceptionDispatchInfo.Capture(exception);
}
