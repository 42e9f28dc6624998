namespace Swim.Host;

/// <summary>R16.13: an address at which this member has asked to join, and which member those requests have reached.</summary>
internal sealed class AskedAddress(NodeIdentity address)
{
    // A balancer with one further instance returns so many requests in a row once in a million times.
    private const int ReturnsOfOwnAddress = 20;

    // After so many lost datagrams in a row, UDP is more likely blocked than sent to dead instances.
    private const int LossesOfBlock = 10;

    private readonly HashSet<PacketChannel> _unanswered = [];
    private int _returnsInRow;
    private int _lossesInRow;

    public NodeIdentity Address => address;

    /// <summary>The address of the member that the last answered request has reached; null unless this address is an alias.</summary>
    public NodeIdentity? Reached { get; private set; }

    /// <summary>Whether it has led to more than one address.</summary>
    public bool IsBalancer { get; private set; }

    /// <summary>The way that is known to lead there, because a balancer may forward only UDP or only TCP.</summary>
    public PacketChannel Channel { get; private set; } = PacketChannel.Stream;

    /// <summary>Whether all recent requests have come back to this member.</summary>
    public bool ReachesOnlySelf => _returnsInRow >= ReturnsOfOwnAddress;

    /// <summary>Whether the latest requests came back to this member, but too few to call the address its own.</summary>
    public bool MayReachOnlySelf => _returnsInRow is > 0 and < ReturnsOfOwnAddress;

    /// <summary>A request that is still unanswered may have gone to an instance behind a partition.</summary>
    public void NoteRequest(PacketChannel channel)
    {
        if (!_unanswered.Add(channel) && channel == Channel)
        {
            _returnsInRow = 0;
            _lossesInRow++;
        }
    }

    /// <summary>Returns false if no request awaits the answer, so that forged answers cause no more packets than this member sends anyway.</summary>
    public bool TryAcceptAnswer(NodeIdentity member, bool isSelf, PacketChannel channel)
    {
        if (!_unanswered.Remove(channel))
        {
            return false;
        }

        IsBalancer |= Reached?.HasSameAddress(member) == false;
        Reached = NodeIdentity.Unknown(member.EndPoint);
        Channel = channel == PacketChannel.Datagram || _lossesInRow >= LossesOfBlock ? channel : Channel;
        _lossesInRow = channel == Channel ? 0 : _lossesInRow;
        _returnsInRow = isSelf ? _returnsInRow + (channel == Channel ? 1 : 0) : 0;
        return true;
    }
}
