using static Swim.Host.Bounds;

namespace Swim.Host;

/// <content>The bounds of the options.</content>
public sealed partial record SwimNodeOptions
{
    // A member looks up, asks and checks each seed until it has joined, so thousands of them would stall its start.
    private const int MaxSeeds = 500;

    /// <summary>The smallest bound of a recording, in bytes: room for several hundred members.</summary>
    internal const int MinRecordingBytes = 65_536;

    // Room for a header, a signed record and its accuser.
    internal const int MinSignedPacket = 512;

    private const int MaxAcceptedNames = 7;

    /// <summary>Validates all options, and throws if one is out of bounds.</summary>
    /// <exception cref="ArgumentException">A field is out of bounds; the message names it and its bound.</exception>
    public void Validate()
    {
        RequireParts();
        Array.ForEach(Checks(OptionNames.OfNode), check => check());
    }

    /// <summary>Checks that no list or part is null, which all other checks assume.</summary>
    internal void RequireParts()
    {
        Require(BindEndPoint is not null, nameof(BindEndPoint), "must be set");
        Require(AllowedNetworks is not null, nameof(AllowedNetworks), "must be set");
        Require(Tags is not null, nameof(Tags), "must be set");
        Require(Messaging is not null, nameof(Messaging), "must be set");
        Require(TimeProvider is not null, nameof(TimeProvider), "must be set");
        Require(LoggerFactory is not null, nameof(LoggerFactory), "must be set");
        RequireNoNull(AcceptedClusterNames, nameof(AcceptedClusterNames));
        RequireNoNull(Keys, nameof(Keys));
        RequireNoNull(QueryHandlers?.Values, nameof(QueryHandlers));
        RequireNoNull(AcknowledgedChecks, nameof(AcknowledgedChecks));
        RequireNoNull(Seeds, nameof(Seeds));
        RequireNoNull(SeedProviders, nameof(SeedProviders));
    }

    /// <summary>The checks of the bounds. They are independent of each other, so that a service can report all that fail.</summary>
    internal Action[] Checks(OptionNames names) =>
        [
            () => RequireAdvertised(names),
            () => RequireAllowedNetworks(names),
            () =>
                RequireDurationOrZero(
                    AloneAfter == Timeout.InfiniteTimeSpan ? TimeSpan.Zero : AloneAfter,
                    nameof(AloneAfter)
                ),
            () => RequireDurationOrZero(SeedWarningDelay, nameof(SeedWarningDelay)),
            () => RequireName(ClusterName, nameof(ClusterName)),
            RequireFewSeeds,
            RequireAcceptedNames,
            RequireKeys,
            RequireSigning,
            () => RequireMetadata(Name, Tags, keyBytes: 0, nameof(Tags)),
            RequireHandlers,
            RequireWireProtocol,
            RequireKnownChecks,
            () => RequireDuration(SeedRefreshPeriod ?? TimeSpan.FromDays(1), nameof(SeedRefreshPeriod)),
            () => RequirePath(MembersPath, names.MembersFile, "to remember nothing"),
            () => Config.Validate(),
            RequireJoinRetries,
            () => RequireDuration(LeaveTimeout, nameof(LeaveTimeout)),
            () => RequireCapacity(ReceiveQueueCapacity, nameof(ReceiveQueueCapacity)),
            () => RequireCapacity(EventQueueCapacity, nameof(EventQueueCapacity)),
            RequireRecording,
            Messaging.Validate,
        ];

    /// <summary>R14.12 needs the Nacks of helpers, the memory of a suspicion, and a Down that can be refuted.</summary>
    internal static bool AllowsFastCrashDetection(SwimConfig config) =>
        config is { MaxLocalHealth: > 0, SuspicionConfirmations: > 0, DownIsFinal: false };

    private void RequireFewSeeds() =>
        Require(
            Seeds.Count <= MaxSeeds,
            nameof(Seeds),
            $"must have at most {MaxSeeds} entries, but has {Seeds.Count}. List a few machines, or one DNS name for all"
        );

    private void RequireJoinRetries()
    {
        RequireDuration(JoinRetryMax, nameof(JoinRetryMax));
        RequireDuration(JoinRetryMin, nameof(JoinRetryMin));
        Require(
            JoinRetryMin <= JoinRetryMax,
            nameof(JoinRetryMin),
            $"must not exceed JoinRetryMax ({JoinRetryMax})",
            JoinRetryMin
        );
    }

    private void RequireRecording()
    {
        RequirePath(RecordingPath, nameof(RecordingPath), "to record nothing");
        Require(
            RecordingMaxBytes is null or >= MinRecordingBytes,
            nameof(RecordingMaxBytes),
            $"must be at least {MinRecordingBytes}, or null to set no bound",
            RecordingMaxBytes
        );
    }

    private void RequireKnownChecks()
    {
        foreach (var id in AcknowledgedChecks.Except(ProductionCheck.Ids, StringComparer.OrdinalIgnoreCase))
        {
            var advice = Spelling.Nearest(id, ProductionCheck.Ids) is { } nearest
                ? $"Did you mean {nearest}?"
                : $"The checks are {string.Join(", ", ProductionCheck.Ids)}.";
            throw new ArgumentException(
                $"AcknowledgedChecks has {PrintableText.Quoted(id)}, which is no check. {advice}",
                nameof(AcknowledgedChecks)
            );
        }
    }

    private void RequireAdvertised(OptionNames names)
    {
        Require(
            AdvertiseWithin is null || AddressText.IsInterfaceOrNetwork(AdvertiseWithin),
            names.AdvertiseWithin,
            "must be an interface, such as eth1, or a network, such as 10.0.2.0/24",
            $"'{AdvertiseWithin}'"
        );
        Require(
            AdvertiseWithin is null || ChoosesAddress,
            names.AdvertiseWithin,
            $"is '{AdvertiseWithin}', which is no address. An interface or a network needs 0.0.0.0:{BindEndPoint.Port} as {names.Bind}, and no other address to advertise"
        );

        if (AdvertiseEndPoint is { Address: var address })
        {
            Require(!IsAny(address), names.Advertise, "must be a concrete address", address);
            Require(
                IsAny(BindEndPoint.Address) || IsIPv4(address) == IsIPv4(BindEndPoint.Address),
                names.Advertise,
                $"is {address}, which does not reach a member that listens at {BindEndPoint}. Set {names.Bind} to [::]:{BindEndPoint.Port} for both IPv4 and IPv6"
            );
        }
    }

    private void RequireAllowedNetworks(OptionNames names)
    {
        Require(
            AllowedNetworks.Count <= NetworkSet.MaxCount,
            nameof(AllowedNetworks),
            $"must have at most {NetworkSet.MaxCount} ranges"
        );

        // A node that chooses its address is checked when it does.
        var own = (AdvertiseEndPoint ?? BindEndPoint).Address;
        var networks = new NetworkSet(AllowedNetworks);
        Require(
            ChoosesAddress || networks.Allows(own),
            nameof(AllowedNetworks),
            $"({networks}) does not contain {own}, the address of this member. Add its range, or set {(AdvertiseEndPoint is null ? names.Bind : names.Advertise)} to an address within them"
        );
    }

    private void RequireSigning()
    {
        Require(Enum.IsDefined(Signing), nameof(Signing), "must be None, Optional or Required", Signing);
        Require(
            Signing == SwimSigning.None || !Config.DownIsFinal,
            nameof(Signing),
            "does not work with DownIsFinal. Turn one of them off"
        );
        Require(
            Signing == SwimSigning.None || Config.MaxPacketSize >= MinSignedPacket,
            nameof(Signing),
            $"needs a MaxPacketSize of at least {MinSignedPacket}, and not {Config.MaxPacketSize}"
        );
    }

    private void RequireAcceptedNames()
    {
        const string Field = nameof(AcceptedClusterNames);
        var count = AcceptedClusterNames.Count;
        Require(
            count <= MaxAcceptedNames,
            Field,
            $"must have at most {MaxAcceptedNames} names, and not {count}"
        );

        foreach (var name in AcceptedClusterNames.Where(name => !IsName(name)))
        {
            Require(
                false,
                Field,
                $"must have names of 1 to {SharedItem.MaxKeyLength} characters, but {PrintableText.Quoted(name)} has {name.Length}"
            );
        }
    }

    private void RequireKeys()
    {
        Require(
            Keys.Count <= MaxKeysRead,
            nameof(Keys),
            $"must have at most {MaxKeysRead} keys, and not {Keys.Count}"
        );
        var repeated = Keys.GroupBy(key => key).FirstOrDefault(same => same.Count() > 1)?.Key;
        Require(
            repeated is null,
            nameof(Keys),
            $"must have each key once, but the one with the id {repeated?.Id} is repeated"
        );
        Require(
            KeyProvider is null || Keys.Count == 0,
            nameof(KeyProvider),
            "must be null where there are Keys"
        );
        Require(
            Enum.IsDefined(Encryption),
            nameof(Encryption),
            "must be Required, Preferred or Accepted",
            Encryption
        );
        Require(
            HasKeys || WantedEncryption is null,
            nameof(Encryption),
            $"is {Encryption}, but there are no keys. Set Keys ('swim keygen' makes one), or leave Encryption out"
        );
        RequireDuration(KeyRetention, nameof(KeyRetention));
    }

    private void RequireWireProtocol() =>
        Require(
            WireProtocol?.IsFoca != true
                || (
                    !HasKeys
                    && Signing == SwimSigning.None
                    && Name is null
                    && Tags.Count == 0
                    && QueryHandlers.Count == 0
                ),
            nameof(WireProtocol),
            "has no packets for keys, signatures, names, tags and queries; leave them out"
        );

    private void RequireHandlers()
    {
        Require(
            !QueryHandlers.ContainsKey(PingQuery),
            nameof(QueryHandlers),
            $"must not contain {PingQuery}, which every node answers by itself"
        );

        foreach (var name in QueryHandlers.Keys)
        {
            RequireOwnName(name, nameof(QueryHandlers));
        }
    }
}
