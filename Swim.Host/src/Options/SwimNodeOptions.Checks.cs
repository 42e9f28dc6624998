using System.Net.Sockets;
using static Swim.Host.Bounds;

namespace Swim.Host;

/// <content>The bounds of the options.</content>
public sealed partial record SwimNodeOptions
{
    /// <summary>Checks every field.</summary>
    /// <exception cref="ArgumentException">A field is out of bounds; the message names it and its bound.</exception>
    public void Validate()
    {
        Require(BindEndPoint is not null, nameof(BindEndPoint), "must be set");
        Require(
            BindEndPoint!.AddressFamily is AddressFamily.InterNetwork or AddressFamily.InterNetworkV6,
            nameof(BindEndPoint),
            "must be an IPv4 or IPv6 endpoint"
        );
        RequireAdvertised();
        Require(
            AloneAfter == TimeSpan.Zero || IsDuration(AloneAfter),
            nameof(AloneAfter),
            "must be from zero to one day"
        );
        RequireCredentials();
        RequireMetadata(Name, Tags, keyBytes: 0, nameof(Tags));
        RequireHandlers();
        RequireWireProtocol();
        Require(Seeds is not null && !Seeds.Contains(null!), nameof(Seeds), "must not be or contain null");
        Require(
            SeedProviders is not null && !SeedProviders.Contains(null!),
            nameof(SeedProviders),
            "must not be or contain null"
        );

        if (SeedRefreshPeriod is { } refresh)
        {
            RequireDuration(refresh, nameof(SeedRefreshPeriod));
        }

        Require(
            MembersPath is null || !string.IsNullOrWhiteSpace(MembersPath),
            nameof(MembersPath),
            "must be the path of a file, or null to remember nothing"
        );
        Config.Validate();
        RequireDuration(JoinRetryMax, nameof(JoinRetryMax));
        RequireDuration(JoinRetryMin, nameof(JoinRetryMin));
        Require(JoinRetryMin <= JoinRetryMax, nameof(JoinRetryMin), "must not exceed JoinRetryMax");
        RequireDuration(LeaveTimeout, nameof(LeaveTimeout));
        RequireCapacity(ReceiveQueueCapacity, nameof(ReceiveQueueCapacity));
        RequireCapacity(EventQueueCapacity, nameof(EventQueueCapacity));
        Require(
            RecordingPath is null || !string.IsNullOrWhiteSpace(RecordingPath),
            nameof(RecordingPath),
            "must be the path of a file, or null to record nothing"
        );
        Require(
            RecordingMaxBytes is null or >= MinRecordingBytes,
            nameof(RecordingMaxBytes),
            $"must be at least {MinRecordingBytes}, or null to set no bound"
        );
        Require(TimeProvider is not null, nameof(TimeProvider), "must be set");
        Require(LoggerFactory is not null, nameof(LoggerFactory), "must be set");
    }

    private void RequireAdvertised()
    {
        Require(
            AdvertiseWithin is null || AddressText.IsInterfaceOrNetwork(AdvertiseWithin),
            nameof(AdvertiseWithin),
            "must be an interface, such as eth1, or a network, such as 10.0.2.0/24"
        );
        Require(
            AdvertiseWithin is null || ChoosesAddress,
            nameof(AdvertiseWithin),
            $"is '{AdvertiseWithin}', which is no address. An interface or a network needs 0.0.0.0:{BindEndPoint.Port} as BindEndPoint, and no other address to advertise"
        );

        if (AdvertiseEndPoint is { Address: var address })
        {
            Require(!IsAny(address), nameof(AdvertiseEndPoint), "must be a concrete address");
            Require(
                IsAny(BindEndPoint.Address) || IsIPv4(address) == IsIPv4(BindEndPoint.Address),
                nameof(AdvertiseEndPoint),
                $"is {address}, which does not reach a member that listens at {BindEndPoint}. Set BindEndPoint to [::]:{BindEndPoint.Port} for both IPv4 and IPv6"
            );
        }
    }

    private void RequireCredentials()
    {
        RequireName(ClusterName, nameof(ClusterName));
        Require(
            AcceptedClusterNames is { Count: <= MaxAcceptedNames } && AcceptedClusterNames.All(IsName),
            nameof(AcceptedClusterNames),
            $"must have at most {MaxAcceptedNames} names, each of 1 to {SharedItem.MaxKeyLength} characters"
        );
        Require(
            Keys is { Count: <= MaxKeysRead }
                && !Keys.Contains(null!)
                && Keys.Distinct().Count() == Keys.Count,
            nameof(Keys),
            $"must have at most {MaxKeysRead} keys, each once, and not null"
        );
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
        Require(
            Enum.IsDefined(Signing)
                && (
                    Signing == SwimSigning.None
                    || (!Config.DownIsFinal && Config.MaxPacketSize >= MinSignedPacket)
                ),
            nameof(Signing),
            $"must be None, Optional or Required, without DownIsFinal and with a MaxPacketSize of {MinSignedPacket} at least"
        );
    }

    private void RequireWireProtocol() =>
        Require(
            WireProtocol?.IsFoca != true
                || (
                    !HasKeys
                    && ClusterName == "swim"
                    && AcceptedClusterNames.Count == 0
                    && Signing == SwimSigning.None
                    && Name is null
                    && Tags.Count == 0
                    && QueryHandlers.Count == 0
                ),
            nameof(WireProtocol),
            "has no packets for keys, signatures, names, tags and queries; leave them out, and ClusterName too"
        );

    private void RequireHandlers()
    {
        Require(
            QueryHandlers is not null && !QueryHandlers.Values.Contains(null!),
            nameof(QueryHandlers),
            "must not be or contain null"
        );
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
