namespace Swim.FaultSimulation;

/// <summary>
/// Makes a member of the virtual cluster damage the payloads of its messages, calls and replies, while its channels stay valid. So the valid
/// inputs are whatever its features really send.
/// </summary>
internal sealed class FaultyMember : ISocketObserver
{
    private const int MaxKept = 200;

    private readonly VirtualCluster _cluster;
    private readonly VirtualMachine _machine;
    private readonly List<(bool IsCall, string Name, byte[] Payload)> _sent = [];
    private readonly HashSet<VirtualSocket> _greeted = [];
    private bool _isRepeating;

    public FaultyMember(VirtualCluster cluster, VirtualMachine machine)
    {
        _cluster = cluster;
        _machine = machine;
        machine.Messages.Observer = this;
    }

    public int DamagedReplies { get; private set; }

    public int DamagedRequests { get; private set; }

    /// <summary>Adds a valid call that no feature of this release sends.</summary>
    public void AddCall(string name, byte[] payload) => _sent.Add((true, name, payload));

    /// <summary>Sends damaged copies of this member's earlier messages and calls to the other members, because the features themselves send little.</summary>
    public void Repeat(int count)
    {
        var others = Array.FindAll(_cluster.Running, other => other != _machine);
        var kinds = _sent
            .GroupBy(one => (one.Name, one.Payload.FirstOrDefault()))
            .Select(Enumerable.ToList)
            .ToList();
        _isRepeating = true;

        for (; count > 0 && kinds.Count > 0; count--)
        {
            var (isCall, name, valid) = _cluster.Draw(_cluster.Draw(kinds));
            var payload = Damage.OfAny([valid], _cluster.Random);
            var to = _cluster.Draw(others).Identity;
            _ = isCall
                ? _machine.Messages.Ask(to, name, payload, seconds: 2)
                : _machine.Messages.Send(to, name, payload);
            DamagedRequests++;
        }

        _cluster.Run(0.01);
        _isRepeating = false;
    }

    public byte[] Write(VirtualSocket socket, Func<byte[]> take)
    {
        var frame = take();

        // A connection begins with a greeting, which has no records.
        if (frame.Length == 0 || _greeted.Add(socket) || _isRepeating)
        {
            return frame;
        }

        List<byte> records = [];
        ReadOnlySpan<byte> rest = frame.AsSpan(StreamConnection.PrefixSize);

        for (var whole = rest; !rest.IsEmpty; whole = rest)
        {
            if (!ChannelRecords.TryRead(ref rest, out var kind, out var body))
            {
                return frame;
            }

            records.AddRange(Damaged(kind, body) ?? whole[..^rest.Length]);
        }

        using var frames = new ChannelFrames();
        return frames.FrameOf([.. records]);
    }

    public void Read(VirtualSocket socket, byte[] frame, Action<byte[]> give) => give(frame);

    /// <summary>
    /// Returns a damaged copy of a record, or null if the record stays intact. Half of the records stay intact, so that the member still takes part
    /// in its features.
    /// </summary>
    private byte[]? Damaged(RecordKind kind, ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var id = kind is RecordKind.Call or RecordKind.Reply ? reader.ReadNumber<ulong>() : 0;
        var isSpared = _cluster.Random.Next(2) == 0;

        if (kind == RecordKind.Reply && !isSpared)
        {
            var outcome = (CallOutcome)reader.ReadNumber<byte>();
            DamagedReplies++;
            return ChannelRecords.Reply(id, outcome, Damage.OfAny([reader.Rest.ToArray()], _cluster.Random));
        }

        if (kind is not (RecordKind.Sent or RecordKind.Published or RecordKind.Call))
        {
            return null;
        }

        var name = reader.ReadText();
        var trace = new TraceHeaders(reader.ReadText(), reader.ReadText());
        var payload = reader.Rest.ToArray();

        if (_sent.Count < MaxKept)
        {
            _sent.Add((kind == RecordKind.Call, name, payload));
        }

        DamagedRequests += isSpared ? 0 : 1;
        return isSpared
            ? null
            : ChannelRecords.Message(kind, id, name, trace, Damage.OfAny([payload], _cluster.Random));
    }
}
