namespace Swim.Host;

/// <summary>What an address has turned out to be. The states from <see cref="Alias"/> on reach a member that advertises another address (R16.13).</summary>
internal enum SeedState
{
    NotAsked,

    /// <summary>No member has answered under another name.</summary>
    Direct,

    /// <summary>Another name of one member, such as loopback or a second network card.</summary>
    Alias,

    /// <summary>The address has led to several members.</summary>
    Balancer,

    /// <summary>All recent requests have come back to this member.</summary>
    Self,
}

/// <summary>An entry of <see cref="SeedStates"/>: an address at which this member has asked to join, and what those requests have reached.</summary>
internal sealed class SeedEntry(NodeIdentity address)
{
    // How many requests in a row must return to this member before the address counts as its own. With one further instance behind a load balancer, that
    // happens once in a million times.
    private const int ReturnsOfOwnAddress = 20;

    // How many datagrams in a row must be lost before UDP counts as blocked. By then a block is more likely than dead instances behind the address.
    private const int LossesOfBlock = 10;

    private readonly HashSet<PacketChannel> _unanswered = [];
    private int _returnsInRow;
    private int _lossesInRow;
    private bool _isBalancer;

    public NodeIdentity Address => address;

    /// <summary>The address of the member that the last answered request has reached; null unless this address is an alias.</summary>
    public NodeIdentity? Reached { get; private set; }

    public SeedState State =>
        this switch
        {
            { _returnsInRow: >= ReturnsOfOwnAddress } => SeedState.Self,
            { _isBalancer: true } => SeedState.Balancer,
            { Reached: not null } => SeedState.Alias,
            _ => SeedState.Direct,
        };

    /// <summary>Why and when a process at the address has last refused this member; null if none has, or the address has been found closed since.</summary>
    public (SwimError Reason, long At)? Refusal { get; set; }

    /// <summary>Whether this member and another have met through the address, whichever of them has asked.</summary>
    public bool IsShared { get; set; }

    /// <summary>The channel that is known to work for this address, because a load balancer may forward only UDP or only TCP.</summary>
    public PacketChannel Channel { get; private set; } = PacketChannel.Stream;

    /// <summary>Whether the latest requests came back to this member, but too few of them for <see cref="SeedState.Self"/>.</summary>
    public bool MayReachOnlySelf => _returnsInRow is > 0 and < ReturnsOfOwnAddress;

    /// <summary>
    /// Records a request. If the previous request is still unanswered, it counts as lost and resets the count of returns, because it may have gone to an
    /// instance behind a partition.
    /// </summary>
    public void NoteRequest(PacketChannel channel)
    {
        if (!_unanswered.Add(channel) && channel == Channel)
        {
            _returnsInRow = 0;
            _lossesInRow++;
        }
    }

    /// <summary>
    /// Records an answer. Returns false if no request awaits the answer, so that forged answers cause no more packets than this member sends anyway.
    /// </summary>
    public bool TryAcceptAnswer(NodeIdentity member, bool isSelf, PacketChannel channel)
    {
        if (!_unanswered.Remove(channel))
        {
            return false;
        }

        IsShared |= !isSelf;
        _isBalancer |= Reached?.HasSameAddress(member) == false;
        Reached = NodeIdentity.Unknown(member.EndPoint);
        Channel = channel == PacketChannel.Datagram || _lossesInRow >= LossesOfBlock ? channel : Channel;
        _lossesInRow = channel == Channel ? 0 : _lossesInRow;
        _returnsInRow = isSelf ? _returnsInRow + (channel == Channel ? 1 : 0) : 0;
        return true;
    }
}
