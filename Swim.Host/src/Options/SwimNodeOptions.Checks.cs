using System.Net;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <content>The bounds of the options.</content>
public sealed partial record SwimNodeOptions
{
    /// <summary>The smallest bound of a recording, in bytes: room for several hundred members.</summary>
    internal const int MinRecordingBytes = 65_536;

    // Room for a header, a signed record and its accuser.
    internal const int MinSignedPacket = 512;

    private const int MaxAcceptedNames = 7;

    /// <summary>Validates all options, and throws if one is out of bounds.</summary>
    /// <exception cref="ArgumentException">A field is out of bounds; the message names it and its bound.</exception>
    public void Validate()
    {
        Require(BindEndPoint is not null, nameof(BindEndPoint), "must be set");
        RequireAdvertised();
        RequireAllowedNetworks();
        RequireDurationOrZero(AloneAfter, nameof(AloneAfter));
        RequireDurationOrZero(SeedWarningDelay, nameof(SeedWarningDelay));
        RequireCredentials();
        RequireMetadata(Name, Tags, keyBytes: 0, nameof(Tags));
        RequireHandlers();
        RequireWireProtocol();
        RequireNoNull(AcknowledgedChecks, nameof(AcknowledgedChecks));
        RequireNoNull(Seeds, nameof(Seeds));
        RequireNoNull(SeedProviders, nameof(SeedProviders));

        if (SeedRefreshPeriod is { } refresh)
        {
            RequireDuration(refresh, nameof(SeedRefreshPeriod));
        }

        RequirePath(MembersPath, nameof(MembersPath), "to remember nothing");
        Config.Validate();
        Require(
            !FastCrashDetection || AllowsFastCrashDetection(WireProtocol?.Adapt(Config) ?? Config),
            nameof(FastCrashDetection),
            "needs the preset Lan, Wan or Local, with MaxLocalHealth and SuspicionConfirmations above 0, without DownIsFinal, and without a protocol of foca. Turn it off, or change those"
        );
        RequireDuration(JoinRetryMax, nameof(JoinRetryMax));
        RequireDuration(JoinRetryMin, nameof(JoinRetryMin));
        Require(
            JoinRetryMin <= JoinRetryMax,
            nameof(JoinRetryMin),
            $"must not exceed JoinRetryMax ({JoinRetryMax})",
            JoinRetryMin
        );
        RequireDuration(LeaveTimeout, nameof(LeaveTimeout));
        RequireCapacity(ReceiveQueueCapacity, nameof(ReceiveQueueCapacity));
        RequireCapacity(EventQueueCapacity, nameof(EventQueueCapacity));
        RequirePath(RecordingPath, nameof(RecordingPath), "to record nothing");
        Require(
            RecordingMaxBytes is null or >= MinRecordingBytes,
            nameof(RecordingMaxBytes),
            $"must be at least {MinRecordingBytes}, or null to set no bound",
            RecordingMaxBytes
        );
        Require(Messaging is not null, nameof(Messaging), "must be set");
        Messaging!.Validate();
        Require(TimeProvider is not null, nameof(TimeProvider), "must be set");
        Require(LoggerFactory is not null, nameof(LoggerFactory), "must be set");
    }

    /// <summary>The warnings to log at the start, about options that have no effect or not the expected one.</summary>
    /// <param name="local">The endpoint at which the node listens.</param>
    internal IEnumerable<string> WarningsAt(IPEndPoint local)
    {
        foreach (var warning in Warnings.Distinct())
        {
            yield return warning;
        }

        foreach (var id in AcknowledgedChecks.Except(ProductionCheck.Ids, StringComparer.OrdinalIgnoreCase))
        {
            var advice = Spelling.Nearest(id, ProductionCheck.Ids) is { } nearest
                ? $"Did you mean {nearest}?"
                : $"The checks are {string.Join(", ", ProductionCheck.Ids)}.";
            yield return $"AcknowledgedChecks has {PrintableText.Quoted(id)}, which is no check and has no effect. {advice}";
        }

        if (IsPortOptional && local.Port != BindEndPoint.Port)
        {
            yield return $"Bind has no port, and {BindEndPoint.Port} is taken, so this member listens at {local}. Write a port if others have this member as a seed, or 0 for any free one.";
        }

        if (WireProtocol?.IsFoca == true && (ClusterName != "swim" || AcceptedClusterNames.Count > 0))
        {
            yield return "The name of the cluster has no effect with a protocol of foca, whose packets carry none, so any cluster can join. Leave the name out.";
        }
    }

    /// <summary>R14.12 needs the Nacks of helpers, the memory of a suspicion, and a Down that can be refuted.</summary>
    internal static bool AllowsFastCrashDetection(SwimConfig config) =>
        config is { MaxLocalHealth: > 0, SuspicionConfirmations: > 0, DownIsFinal: false };

    private void RequireAdvertised()
    {
        Require(
            AdvertiseWithin is null || AddressText.IsInterfaceOrNetwork(AdvertiseWithin),
            nameof(AdvertiseWithin),
            "must be an interface, such as eth1, or a network, such as 10.0.2.0/24",
            $"'{AdvertiseWithin}'"
        );
        Require(
            AdvertiseWithin is null || ChoosesAddress,
            nameof(AdvertiseWithin),
            $"is '{AdvertiseWithin}', which is no address. An interface or a network needs 0.0.0.0:{BindEndPoint.Port} as BindEndPoint, and no other address to advertise"
        );

        if (AdvertiseEndPoint is { Address: var address })
        {
            Require(!IsAny(address), nameof(AdvertiseEndPoint), "must be a concrete address", address);
            Require(
                IsAny(BindEndPoint.Address) || IsIPv4(address) == IsIPv4(BindEndPoint.Address),
                nameof(AdvertiseEndPoint),
                $"is {address}, which does not reach a member that listens at {BindEndPoint}. Set BindEndPoint to [::]:{BindEndPoint.Port} for both IPv4 and IPv6"
            );
        }
    }

    private void RequireAllowedNetworks()
    {
        Require(
            AllowedNetworks is { Count: <= NetworkSet.MaxCount },
            nameof(AllowedNetworks),
            $"must have at most {NetworkSet.MaxCount} ranges, and not be null"
        );

        // A node that chooses its address is checked when it does.
        var own = (AdvertiseEndPoint ?? BindEndPoint).Address;
        var networks = new NetworkSet(AllowedNetworks);
        Require(
            ChoosesAddress || networks.Allows(own),
            nameof(AllowedNetworks),
            $"({networks}) does not contain {own}, the address of this member. Add its range, or set {(AdvertiseEndPoint is null ? nameof(BindEndPoint) : nameof(AdvertiseEndPoint))} to an address within them"
        );
    }

    private void RequireCredentials()
    {
        RequireName(ClusterName, nameof(ClusterName));
        RequireAcceptedNames();
        RequireKeys();
        Require(
            KeyProvider is null || Keys.Count == 0,
            nameof(KeyProvider),
            "must be null where there are Keys"
        );
        Require(
            Enum.IsDefined(Encryption) && (HasKeys || WantedEncryption is null),
            nameof(Encryption),
            "must be Required, Preferred or Accepted, and needs keys. Set Keys, or leave it out"
        );
        RequireDuration(KeyRetention, nameof(KeyRetention));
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
        RequireNoNull(AcceptedClusterNames, Field);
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
        RequireNoNull(Keys, nameof(Keys));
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
        RequireNoNull(QueryHandlers?.Values, nameof(QueryHandlers));
        Require(
            !QueryHandlers!.ContainsKey(PingQuery),
            nameof(QueryHandlers),
            $"must not contain {PingQuery}, which every node answers by itself"
        );

        foreach (var name in QueryHandlers.Keys)
        {
            RequireOwnName(name, nameof(QueryHandlers));
        }
    }
}
