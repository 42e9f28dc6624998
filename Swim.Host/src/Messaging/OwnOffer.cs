namespace Swim.Host;

/// <summary>This member's offer: the capabilities, subscriptions and published topics that it announces in its metadata (R20.1).</summary>
internal sealed class OwnOffer(Messenger messenger, MessengerState state)
{
    private readonly HashSet<string> _capabilities = new(StringComparer.Ordinal) { MemberOffer.Channels };
    private readonly Dictionary<string, (string Capability, string[] Aliases)> _aliasesByTopic = [];
    private MemberOffer _offer = MemberOffer.None;

    public MemberOffer Current => _offer;

    /// <exception cref="SwimMessageException">The offer has no room for another name.</exception>
    public void AddCapability(string name)
    {
        if (_capabilities.Contains(name))
        {
            return;
        }

        if (LackOfRoomInOffer(name, _capabilities.Count - 1, "capabilities") is { } lack)
        {
            throw lack;
        }

        _capabilities.Add(name);
        Declare();
    }

    /// <inheritdoc cref="ITopic.AdvertiseAliases"/>
    public void AdvertiseAliases(string topic, string capability, string[] aliases)
    {
        if (state.IsClosed)
        {
            return;
        }

        if (_aliasesByTopic.TryGetValue(topic, out var earlier))
        {
            _capabilities.Remove(earlier.Capability);
        }
        else if (LackOfRoomInOffer(capability, _capabilities.Count - 1, "capabilities") is { } lack)
        {
            throw lack;
        }

        _capabilities.Add(capability);
        _aliasesByTopic[topic] = (capability, aliases);
        Declare();
    }

    public SwimMessageException? LackOfRoomInOffer(string name, int count, string what)
    {
        var length = MemberOffer.LengthOf(name);
        var fits =
            count < MessagingOptions.MaxNames && _offer.ToTag().Length + length <= MemberOffer.MaxLength;
        return fits ? null : MessageErrors.TooManyNames(name, what);
    }

    public void Declare()
    {
        _offer = new MemberOffer(
            _capabilities.ToHashSet(StringComparer.Ordinal),
            messenger.Subscriptions.Inboxes.ToDictionary(
                entry => entry.Key,
                entry => entry.Value.Serial,
                StringComparer.Ordinal
            ),
            messenger.Publications.Topics.ToHashSet(StringComparer.Ordinal)
        );
        state.Effects.Declare(_offer.WithAliases(_aliasesByTopic.Values.SelectMany(shown => shown.Aliases)));

        if (state.Self is not null)
        {
            state.Peers.Describe(state.Self, state.Self.Name, _offer);
            messenger.Publications.MatchTopics(state.Self);
            messenger.Transmissions.RouteWaiting();
        }
    }
}
