namespace Swim.Host;

/// <summary>The errors of messages, each with what the user can do about it.</summary>
internal static class MessageErrors
{
    public static SwimMessageException NotSupported() =>
        new(MessageError.NotSupported, "The packets of foca carry no messages. Use Swim's own WireProtocol.");

    public static SwimMessageException UnknownMember(Transmission transmission) =>
        new(
            MessageError.UnknownMember,
            $"No member {transmission.Target} is known, so '{transmission.Name}' was not sent. {(transmission.Target.Name is null ? "A member that restarts has a new identity" : "A member gets its name from the setting Name")}."
        );

    public static SwimMessageException NoReceiver(Peer peer, string name) =>
        new(
            MessageError.NoReceiver,
            peer.Offer.SpeaksChannels
                ? $"{peer} has no handler or subscription for '{name}'. Add one there, or check the spelling."
                : $"{peer} does not receive messages, so '{name}' was not sent. It has no handler or subscription."
        );

    public static SwimMessageException MemberGone(Peer peer, string what, bool mayHaveBeenHandled = false) =>
        new(MessageError.MemberGone, $"{peer} {what}.")
        {
            MayHaveBeenHandled = mayHaveBeenHandled,
            HasReceiverEnded = peer.Channel?.HasPeerEnded == true,
        };

    public static SwimMessageException Limit(string option, int value) =>
        new(
            MessageError.Overloaded,
            $"This member has reached MessagingOptions.{option} ({value}), so nothing was sent. Send less at a time, or raise that limit."
        );

    public static SwimMessageException TooManyNames(string name, string what) =>
        new(
            MessageError.Overloaded,
            $"'{name}' is one too many: a member has at most {MessagingOptions.MaxNames} {what}, and all its names take at most {MemberOffer.MaxLength} characters when URL-encoded. Use fewer names, and put ids into the payload."
        );

    public static SwimMessageException Timeout(Transmission transmission, bool hasJoined)
    {
        var (name, time) = (transmission.Name, $"{transmission.Timeout?.TotalSeconds} s");
        var peer = transmission.Waiters?.FirstOrDefault()?.Value.Lane.Channel.Peer;
        return new(
            MessageError.Timeout,
            transmission.Sent is var (channel, _)
                    ? $"{channel.Peer} did not reply to '{name}' within {time}.{AdviceFor(channel)}"
                : hasJoined && peer?.Channel is { } full
                    ? $"{peer} had no room for '{name}' within {time}, so it was not sent.{AdviceFor(full)}"
                : $"This member has not started or is still joining, so '{name}' was not sent. It starts after all other services of the host, and then needs an answer from a seed."
        )
        {
            MayHaveBeenHandled = transmission.MayHaveArrived,
        };
    }

    public static SwimMessageException Unreached(Lane lane) =>
        new(
            MessageError.Timeout,
            $"{lane.Channel.Peer} has no room for '{lane.Name}', and misses this message. The subscribers with room get it.{AdviceFor(lane.Channel)}"
        )
        {
            MayHaveBeenHandled = true,
        };

    public static SwimMessageException Overflowed(Lane lane, int limit) =>
        new(
            MessageError.Overloaded,
            $"{lane.Channel.Peer} has no room for '{lane.Name}', and misses this message, because those that wait have reached MessagingOptions.MaxWaitingBytes ({limit}). The subscribers with room get it. Publish less at a time, or raise that limit."
        )
        {
            MayHaveBeenHandled = true,
        };

    public static SwimMessageException NotResolved(string name) =>
        new(
            MessageError.Timeout,
            $"No member was chosen in time, so '{name}' was not sent. A key has no owner while this member joins, or while no member is eligible."
        );

    public static SwimMessageException Of(CallOutcome outcome, Peer peer, string name, string reason) =>
        outcome switch
        {
            CallOutcome.NoReceiver => NoReceiver(peer, name),
            CallOutcome.Overloaded => new(
                MessageError.Overloaded,
                $"{peer} has too many calls under way for '{name}'. Call less often, or raise its MessagingOptions."
            ),
            _ => new(
                MessageError.HandlerFailed,
                $"The handler of '{name}' at {peer} failed: {PrintableText.Of(reason)}"
            )
            {
                MayHaveBeenHandled = true,
            },
        };

    private static string AdviceFor(PeerChannel channel) =>
        channel.IsConnected || channel.IsLocal ? ""
        : channel.Signs.WasTurnedAway
            ? " It answers, and then closes the connection. Has it reached its MaxConnections?"
        : " It is not connected. If it is up, do firewalls let TCP through to its port?";
}
