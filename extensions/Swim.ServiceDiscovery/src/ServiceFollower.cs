using System.Net;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>Keeps a <see cref="ServiceTable"/> as the events of a member tell of it.</summary>
internal sealed partial class ServiceFollower(ServiceTable table, ILogger logger)
{
    // The tags of each member that were reported.
    private readonly Dictionary<IPEndPoint, KeyValuePair<string, string>[]> _unusable = [];

    public void Take(WatchedEvent watched)
    {
        if (watched.Event is { } occurred)
        {
            Update(occurred.Identity, watched.Snapshot);

            if (occurred.Kind == SwimEventKind.MetadataChanged)
            {
                ReportUnusable(occurred.Identity, watched.Snapshot);
            }
            else if (occurred.Kind == SwimEventKind.MemberForgotten)
            {
                _unusable.Remove(occurred.Identity.EndPoint);
            }
        }
        else
        {
            Adopt(watched.Snapshot);
        }
    }

    /// <summary>Begins anew, from all that is known.</summary>
    private void Adopt(SwimSnapshot<NodeIdentity> snapshot)
    {
        var identities = snapshot
            .Members.Select(member => member.Identity)
            .Append(snapshot.Identity)
            .ToList();

        foreach (var gone in table.Members.Except(identities.Select(identity => identity.EndPoint)))
        {
            table.Set(gone, []);
        }

        foreach (var identity in identities)
        {
            Update(identity, snapshot);
            ReportUnusable(identity, snapshot);
        }
    }

    /// <summary>Takes over what is known of one member; this one is called by name like any other.</summary>
    private void Update(NodeIdentity identity, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (identity.EndPoint.Equals(snapshot.Identity.EndPoint))
        {
            table.Set(identity.EndPoint, snapshot.HasLeft ? [] : Read(snapshot.Identity, snapshot, false));
        }
        else if (snapshot.TryGetMember(identity, out var member) && member.IsActive)
        {
            var isSuspected = member.Status == MemberStatus.Suspect;
            table.Set(identity.EndPoint, Read(member.Identity, snapshot, isSuspected));
        }
        else
        {
            table.Set(identity.EndPoint, []);
        }
    }

    private static Dictionary<string, ServingMember> Read(
        NodeIdentity identity,
        SwimSnapshot<NodeIdentity> snapshot,
        bool isSuspected
    )
    {
        var services = new Dictionary<string, ServingMember>(StringComparer.Ordinal);
        var metadata = snapshot.GetMetadata(identity);
        var isReady = ReadinessTags.IsReady(metadata);

        foreach (var (key, value) in metadata.IsDraining ? MemberMetadata.None.Tags : metadata.Tags)
        {
            if (ServiceName.FromTag(key) is not { } name)
            {
                continue;
            }

            // What cannot be used is left out, and reported once, below.
            _ = ServiceAddress.TryParseAll(value, identity.EndPoint.Address, out var addresses);

            if (addresses.Length > 0)
            {
                services[name] = new ServingMember(addresses, isSuspected, isReady);
            }
        }

        return services;
    }

    /// <summary>Tells the developer why a member is not called, when it says something new.</summary>
    private void ReportUnusable(NodeIdentity identity, SwimSnapshot<NodeIdentity> snapshot)
    {
        _unusable.Remove(identity.EndPoint, out var reported);
        var unusable = snapshot
            .GetMetadata(identity)
            .Tags.Where(tag =>
                ServiceName.FromTag(tag.Key) is not null
                && !ServiceAddress.TryParseAll(tag.Value, identity.EndPoint.Address, out _)
            )
            .ToArray();

        foreach (var (key, value) in unusable.Except(reported ?? []))
        {
            LogUnusable(logger, identity, key, value);
        }

        if (unusable.Length > 0)
        {
            _unusable[identity.EndPoint] = unusable;
        }
    }

    [LoggerMessage(
        1,
        LogLevel.Warning,
        "Member {Identity} cannot be called at all addresses of its tag {Key}, '{Value}': each must be SCHEME://HOST:PORT, and on loopback only if the member is"
    )]
    private static partial void LogUnusable(ILogger logger, NodeIdentity identity, string key, string value);
}
