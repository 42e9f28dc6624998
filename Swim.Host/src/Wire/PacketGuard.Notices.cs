namespace Swim.Host;

/// <content>What members say of each other's packets.</content>
internal sealed partial class PacketGuard
{
    /// <summary>Gives the keys that a member at this address accepted when it went Down, or none.</summary>
    public Func<NodeIdentity, IReadOnlyList<uint>> KeysOfAbsent { get; set; } = _ => [];

    /// <summary>
    /// A member says something of a packet of ours, in a notice that any sender can write. If it lacks our key while we have only
    /// the keys of our configuration, we use the one that it names.
    /// </summary>
    private SwimError HandleNotice(ReadOnlySpan<byte> envelope, NodeIdentity source)
    {
        if (PacketNotice.Read(envelope) is not { } notice)
        {
            return SwimError.Decode;
        }

        if (
            notice.Reason != SwimError.None
            && source.Port != 0
            && _credentials.Keys.Ring.Id == KeyRingId.Configured
            && _credentials.Find(_credentials.Tag, notice.Used) is { } cipher
        )
        {
            _otherKeys.Need(source, cipher, _credentials);
        }
        else
        {
            member.TakeNotice(notice, source);
        }

        return SwimError.None;
    }

    /// <summary>Refuses an envelope, and tells its sender, if that is known and sent more: a notice is not answered.</summary>
    private SwimError Refuse(SwimError reason, uint key, int length, NodeIdentity source)
    {
        if (source.Port != 0 && length > PacketNotice.Size)
        {
            // Another cluster learns nothing of our keys.
            var used = reason == SwimError.ForeignCluster ? 0 : KeyToName(source, key);
            Tell(new PacketNotice(reason, key, used), source);
        }

        return reason;
    }

    /// <summary>
    /// R18.3: a member for which a rotation waits lacks the key that we send with, but it may have another that we still accept. If that
    /// member never had the refused key, its address has got other keys since, so its former keys say nothing.
    /// </summary>
    private uint KeyToName(NodeIdentity source, uint refused)
    {
        if (_credentials.Sending is not { } sending)
        {
            return 0;
        }

        var theirs = KeysOfAbsent(source);
        return theirs.Contains(refused)
            ? _credentials.Keys.Claim.Accepted.FirstOrDefault(theirs.Contains, sending.Key)
            : sending.Key;
    }

    /// <summary>
    /// The answer to a member that asks to be let in goes to the address that it names. If its packet came from another one, it is
    /// told so there, as it may never get the answer. Behind NAT, or with several addresses, that is as it should be.
    /// </summary>
    private void NoteAddress(NodeIdentity named, NodeIdentity source)
    {
        // What comes through a proxy at our own address would come back to us.
        if (source.Port != 0 && !named.HasSameAddress(source) && !source.HasSameAddress(member.Identity))
        {
            Tell(new PacketNotice(SwimError.None, 0, 0), source);
            _elsewhere.Add(named);
        }
    }

    private void Tell(PacketNotice notice, NodeIdentity destination)
    {
        notice.Write(_credentials.Tag, _outgoing);
        member.Send(destination, _outgoing.AsSpan(0, PacketNotice.Size), null);
    }

    /// <summary>
    /// R16.8: whether such a member asks again over a stream. An answer there would let it in although no member may reach it.
    /// </summary>
    private bool MayHideWrongAddress(PacketHeader<NodeIdentity>? header, StreamConnection? connection) =>
        connection is not null
        && header is { Kind: MessageKind.Announce, Source: var source }
        && _elsewhere.Contains(source);
}
