namespace Swim.Host;

/// <content>The packets that arrive, as datagrams and over streams.</content>
internal sealed partial class NodeLoop
{
    // The most packets that are taken before timers get their turn.
    private const int PacketBatch = 256;
    private const int FrameBatch = 16;

    // The connection of the packet that is handled, to answer on, and its sender.
    private StreamConnection? _asking;
    private NodeIdentity? _asker;

    /// <summary>Raised on the loop when another member tells this one later keys (R18.3).</summary>
    public event Action<KeyState>? ToldKeys;

    /// <summary>Handles received packets. True if more may wait.</summary>
    private bool TakePackets()
    {
        Refuse(_guard.DropStale(), SwimError.Replayed);

        for (var taken = 0; taken < PacketBatch; taken++)
        {
            if (!_transport.TryTake(out var datagram))
            {
                return false;
            }

            HearDatagram(datagram.Source);
            Open(datagram.Data, datagram.Source, null);
            datagram.Return();
        }

        return true;
    }

    /// <summary>Handles packets that came over streams, and failures of streams (R16.3). True if more may wait.</summary>
    private bool TakeFrames()
    {
        if (_streams is null)
        {
            return false;
        }

        while (_streams.TryTakeFailure(out var destination))
        {
            _instance.StreamFailed(destination, this);
        }

        for (var taken = 0; taken < FrameBatch; taken++)
        {
            if (!_streams.TryTake(out var frame))
            {
                return false;
            }

            if (IsOfStranger(Open(frame.Data, default, frame.Connection)))
            {
                frame.Connection.Close();
            }

            frame.Return();
        }

        return true;
    }

    /// <summary>Takes what arrived out of its envelope, and handles the packets that can be handled now.</summary>
    private SwimError Open(ReadOnlySpan<byte> envelope, NodeIdentity source, StreamConnection? connection)
    {
        var error = _guard.Open(envelope, source, connection, out var packet);

        if (error != SwimError.None)
        {
            Refuse(error, envelope.Length);
            _hints.Refused(error, source);
        }
        else if (_guard.Told is { } keys)
        {
            ToldKeys?.Invoke(keys);
        }
        else if (_guard.Notice is { } notice)
        {
            _hints.Told(notice, source);
        }
        else if (!packet.IsEmpty)
        {
            error = Handle(packet, connection);
        }

        while (_guard.TryTakeAnswer(out var destination, out var answer))
        {
            Send(destination, answer, connection);
        }

        var copies = 0;

        while (_guard.TryTakeProved(out var held, ref copies))
        {
            Handle(held.Data, held.Connection);
            held.Return();
        }

        Refuse(copies, SwimError.Replayed);
        return error;
    }

    private SwimError Handle(ReadOnlySpan<byte> packet, StreamConnection? connection)
    {
        _asking = connection;
        _asker = connection is null ? null : HeaderOf(packet)?.Source;
        var error = connection is null
            ? _instance.HandleData(packet, this)
            : _instance.HandleStreamData(packet, this);
        _asking = null;

        if (error != SwimError.None)
        {
            Refuse(error, packet.Length);
        }

        return error;
    }

    /// <summary>Sends an envelope back the way that another came.</summary>
    private void Send(NodeIdentity destination, ReadOnlySpan<byte> envelope, StreamConnection? connection)
    {
        if (connection is null)
        {
            _transport.Send(destination, envelope);
        }
        else
        {
            _streams?.Send(destination, envelope, connection);
        }
    }

    private void Refuse(SwimError reason, int length)
    {
        _telemetry.Refused(reason);
        Log.Refused(_logger, length, reason);
    }

    private void Refuse(int count, SwimError reason)
    {
        for (var refused = 0; refused < count; refused++)
        {
            _telemetry.Refused(reason);
        }
    }

    // What comes next on such a stream is refused too.
    private static bool IsOfStranger(SwimError error) =>
        error
            is SwimError.Decode
                or SwimError.MalformedPacket
                or SwimError.DataTooBig
                or SwimError.ForeignCluster
                or SwimError.NotEncrypted
                or SwimError.UnknownKey
                or SwimError.Forged;
}
