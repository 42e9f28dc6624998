namespace Swim.Host;

/// <summary>What this member says of itself (R17.1): its name and tags, its keys (R18.3), and the one that it signs with (R18.5).</summary>
internal sealed class OwnMetadata(HostedMember member)
{
    private readonly Guid _instanceId = Guid.NewGuid();
    private readonly HashSet<string> _queries = [.. member.Options.QueryHandlers.Keys];

    // A copy, as the user may change the dictionary of the options, and then hand it in as the new tags.
    private Dictionary<string, string> _tags = member.Options.Tags.ToDictionary();
    private KeyClaim _keys = member.Guard.Credentials.Keys.Claim;
    private MemberTraits? _saidTraits;
    private MemberOffer? _firstOffer;
    private MemberOffer? _wantedOffer;
    private MemberOffer? _saidOffer;
    private string? _origin;
    private volatile string? _offerRefusal;

    public ReadOnlyMemory<byte> PublicKey { get; set; }

    /// <summary>A change is told with the next metadata, or by <see cref="SayTraits"/>.</summary>
    public MemberTraits Traits { get; set; } = new();

    /// <summary>R20.1: why the tags leave no room for the whole offer; null if they do. Any thread may read it.</summary>
    public string? OfferRefusal => _offerRefusal;

    // The packets of foca carry no metadata.
    private bool CanPublish => member.Options.HasMessages;

    /// <summary>
    /// Publishes the metadata, also without a name or tags, so that the others can tell such a member from one whose metadata is late. Without syncs they
    /// cannot tell that anyway, because a later member never gets the metadata.
    /// </summary>
    public void Begin()
    {
        var hasContent =
            member.Options.Name is not null || _tags.Count + _keys.Accepted.Count + PublicKey.Length > 0;

        if (CanPublish && (hasContent || member.Options.Config.Syncs))
        {
            Say(_tags, _keys);
        }
    }

    /// <exception cref="ArgumentException">The tags are out of bounds; they stay as they were.</exception>
    public void SetTags(Dictionary<string, string> tags)
    {
        // Tags end with their member, so no other member needs a change during its last requests.
        if (member.Life.Now.IsFinishing)
        {
            _tags = tags;
            return;
        }

        // Unchanged tags are no news. After leaving, the instance refuses them all the same.
        if (tags.Count != _tags.Count || !tags.All(_tags.Contains) || member.IsDefunct)
        {
            Say(tags, _keys, nameof(tags));
        }
    }

    /// <summary>Sets and deletes some tags, and returns a copy of all.</summary>
    /// <exception cref="ArgumentException">The tags are out of bounds; they stay as they were.</exception>
    public IReadOnlyDictionary<string, string> ChangeTags(Dictionary<string, string> added, string[] deleted)
    {
        var kept = _tags.Where(tag => !deleted.Contains(tag.Key) && !added.ContainsKey(tag.Key));
        SetTags(kept.Concat(added).ToDictionary());
        return _tags.ToDictionary();
    }

    public void SetKeys(KeyClaim keys)
    {
        if ((keys != _keys || (keys.Accepted.Count > 0 && Traits != _saidTraits)) && !member.IsDefunct)
        {
            Say(_tags, keys);
        }
    }

    /// <summary>R20.1: refuses tags that leave no room for the offer with which the member starts.</summary>
    /// <exception cref="ArgumentException">The offer does not fit beside the tags.</exception>
    public void RequireRoomFor(MemberOffer? offer)
    {
        if (CanPublish && (offer?.WithoutAliases ?? offer) is { } plain)
        {
            _firstOffer = member.Policy.IsStrict ? plain.AsStrict() : plain;
            Encode(_tags, _keys, _firstOffer, "Tags");
        }
    }

    /// <summary>Publishes the offer now, or as soon as the tags leave room for it.</summary>
    public void SetOffer(MemberOffer offer)
    {
        _wantedOffer = offer;
        Say(_tags, _keys);
    }

    public void SayTraits()
    {
        // Only a member without syncs may have no metadata yet. Its peers do not wait for its mark (R17.12), so the mark alone publishes nothing.
        if (Traits != (_saidTraits ?? new() { Mark = Traits.Mark }) && !member.IsDefunct && CanPublish)
        {
            Say(_tags, _keys);
        }
    }

    /// <summary>Tells all members whether this member has an ownership.</summary>
    public void SetOwnership(bool hasOwnership)
    {
        Traits = Traits with { HasOwnership = hasOwnership };

        if (!member.Life.Now.IsFinishing)
        {
            SayTraits();
        }
    }

    /// <summary>Publishes <see cref="MemberOffer.Origin"/> whenever the tags and the offer leave room for it.</summary>
    public void SetOrigin(string origin)
    {
        var isNews = origin != _origin;
        _origin = origin;

        if (isNews && CanPublish && !member.Life.Now.IsFinishing && !member.IsDefunct)
        {
            Say(_tags, _keys);
        }
    }

    /// <summary>
    /// R20.1: if a longer offer does not fit beside the tags, the earlier offer stays. Tags that would displace that offer are refused.
    /// </summary>
    private void Say(Dictionary<string, string> tags, KeyClaim keys, string field = "Tags")
    {
        var offer =
            _wantedOffer is { WithoutAliases: { } plain } && !Fits(tags, keys, _wantedOffer)
                ? plain
                : _wantedOffer;
        string? refusal = null;
        ReadOnlyMemory<byte> said;

        try
        {
            said = Encode(tags, keys, offer, field);
        }
        catch (ArgumentException exception) when (offer is not null)
        {
            offer = _saidOffer?.WithoutAliases ?? _saidOffer ?? _firstOffer;
            said = Encode(tags, keys, offer, field);
            refusal = exception.Message;
        }

        // The origin and the names of queries are optional, so each is added only if it fits.
        var published = offer;

        if (_origin is not null)
        {
            TryAdd((published ?? MemberOffer.None) with { Origin = _origin });
        }

        if (_queries.Count > 0)
        {
            TryAdd((published ?? MemberOffer.None) with { Queries = _queries });
        }

        void TryAdd(MemberOffer larger)
        {
            if (larger.ToTag().Length <= MemberOffer.MaxLength && Fits(tags, keys, larger))
            {
                published = larger;
                said = Encode(tags, keys, larger, field);
            }
        }

        var wasRefused = _offerRefusal is not null;

        // It is set first, because the readers of the event that follows look at it.
        _offerRefusal = member.IsDefunct ? _offerRefusal : refusal;
        member.Instance.SetMetadata(said, member.Runtime);
        _tags = tags;
        _keys = keys;
        _saidTraits = Traits;
        _saidOffer = offer;

        if (refusal is not null && !wasRefused)
        {
            Log.OfferRefused(member.Logger, refusal);
        }
    }

    private bool Fits(Dictionary<string, string> tags, KeyClaim keys, MemberOffer offer)
    {
        try
        {
            Encode(tags, keys, offer, nameof(tags));
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    private ReadOnlyMemory<byte> Encode(
        Dictionary<string, string> tags,
        KeyClaim keys,
        MemberOffer? offer,
        string field
    )
    {
        if (offer is not null)
        {
            tags = new(tags) { [MemberOffer.TagKey] = offer.ToTag() };
        }

        return MetadataFormat.Encode(
            member.Options.Name,
            tags,
            _instanceId,
            keys,
            PublicKey.Span,
            field,
            Traits with
            {
                HasNoQueryHandler = _queries.Count == 0,
                SkipsDrainingOwners = true,
            }
        );
    }
}
