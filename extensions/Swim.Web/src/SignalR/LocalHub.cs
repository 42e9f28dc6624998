using System.Runtime.InteropServices;
using Microsoft.AspNetCore.SignalR;

namespace Swim.Web.SignalR;

/// <summary>
/// The connections of one hub at this instance, by <see cref="Audience"/>. Each change also updates <see cref="OwnRoutes"/>. Any thread may use this
/// class.
/// </summary>
internal sealed class LocalHub(string name, OwnRoutes routes, HubBackplaneTelemetry telemetry)
{
    // Up to this many excluded connections, searching their list is faster than building a set.
    private const int MaxSearched = 8;

    private readonly Lock _lock = new();
    private readonly Dictionary<Audience, Members> _audiences = [];
    private int _waitingSends;

    /// <summary>Whether sends wait for the member's admission, or have just ended that wait. No later send may overtake them.</summary>
    public bool HasWaitingSends => Volatile.Read(ref _waitingSends) > 0;

    public string Name => name;

    public ClientResults Results { get; } = new();

    /// <summary>The hub's other backplane; null if the hub has only Swim's. It is set before the first connection.</summary>
    public IFormerBackplane? Former { get; set; }

    public void CountWaitingSends(int change) => Interlocked.Add(ref _waitingSends, change);

    /// <summary>Adds a connection. Returns the version of the routes that the peers must know to reach the connection.</summary>
    public ulong Add(LocalConnection connection)
    {
        List<Audience> audiences =
        [
            Audience.All,
            new(AudienceKind.Connection, connection.Id),
            new(AudienceKind.Protocol, connection.Protocol),
        ];

        if (connection.Context.UserIdentifier is { Length: > 0 } user)
        {
            audiences.Add(new(AudienceKind.User, user));
        }

        lock (_lock)
        {
            audiences.ForEach(audience => Enter(connection, audience));
            return routes.Add([.. audiences.Select(audience => audience.RouteIn(name))]);
        }
    }

    public void Remove(LocalConnection connection)
    {
        lock (_lock)
        {
            var audiences = connection.Audiences.ToList();
            audiences.ForEach(audience => Leave(connection, audience));
            routes.Remove([.. audiences.Select(audience => audience.RouteIn(name))]);
        }

        connection.Close();
    }

    /// <summary>
    /// Adds a connection to a group, or removes it. Returns the version of the routes that the peers must know for the change to hold, or null if the
    /// connection is not at this instance.
    /// </summary>
    public ulong? ChangeGroup(string connectionId, string group, bool isAdded)
    {
        var audience = new Audience(AudienceKind.Group, group);
        var route = audience.RouteIn(name);

        lock (_lock)
        {
            if (Find(connectionId) is not { } connection)
            {
                return null;
            }

            if (isAdded)
            {
                return Enter(connection, audience) ? routes.Add([route]) : routes.VersionOf(route);
            }

            if (Leave(connection, audience))
            {
                routes.Remove([route]);
            }

            return 0;
        }
    }

    public LocalConnection? Find(string connectionId) =>
        MembersOf(new(AudienceKind.Connection, connectionId)) is [var connection, ..] ? connection : null;

    public bool Has(Audience audience)
    {
        lock (_lock)
        {
            return _audiences.ContainsKey(audience);
        }
    }

    /// <summary>Whether a receiver of a message at this instance uses this protocol.</summary>
    public bool HasReceiver(Delivery address, string protocol) =>
        address
            .Names.SelectMany(one => MembersOf(new(address.Kind, one)))
            .Any(connection => connection.Protocol == protocol && !address.Excluded.Contains(connection.Id));

    /// <summary>Writes a message to its receivers at this instance, without waiting for them. Returns null if the message was written to no receiver.</summary>
    public SharedMessage? Deliver(Delivery delivery)
    {
        if (Former is not null && delivery.Excluded is [.., IFormerBackplane.BridgedId])
        {
            return null;
        }

        SharedMessage? message = null;
        var excluded = delivery.Excluded;
        var excludedSet = excluded.Count > MaxSearched ? excluded.ToHashSet(StringComparer.Ordinal) : null;

        for (var i = 0; i < delivery.Names.Count; i++)
        {
            foreach (var connection in MembersOf(new(delivery.Kind, delivery.Names[i])))
            {
                if (
                    excluded.Count > 0
                    && (excludedSet?.Contains(connection.Id) ?? excluded.Contains(connection.Id))
                )
                {
                    continue;
                }

                // An empty form means that the client was still connecting when the message was sent.
                switch (SizeOf(delivery.Forms, connection.Protocol))
                {
                    case null:
                        telemetry.ProtocolMissing(name, connection.Protocol);
                        break;
                    case > 0 and var size:
                        message ??= new SharedMessage(delivery.Forms);
                        _ = connection.Write(message, size);
                        break;
                }
            }
        }

        return message;
    }

    /// <summary>The length of a message's form in a protocol, or null if its sender lacks that protocol.</summary>
    public static int? SizeOf(SerializedMessage[] forms, string protocol)
    {
        foreach (var form in forms)
        {
            if (form.ProtocolName == protocol)
            {
                return form.Serialized.Length;
            }
        }

        return null;
    }

    private LocalConnection[] MembersOf(Audience audience)
    {
        lock (_lock)
        {
            return _audiences.TryGetValue(audience, out var members) ? members.Copy ??= [.. members.Set] : [];
        }
    }

    private bool Enter(LocalConnection connection, Audience audience)
    {
        if (!connection.Audiences.Add(audience))
        {
            return false;
        }

        ref var members = ref CollectionsMarshal.GetValueRefOrAddDefault(_audiences, audience, out _);
        members ??= new Members();
        members.Set.Add(connection);
        members.Copy = null;
        return true;
    }

    private bool Leave(LocalConnection connection, Audience audience)
    {
        if (!connection.Audiences.Remove(audience))
        {
            return false;
        }

        var members = _audiences[audience];
        members.Set.Remove(connection);
        members.Copy = null;

        if (members.Set.Count == 0)
        {
            _audiences.Remove(audience);
        }

        return true;
    }

    private sealed class Members
    {
        public HashSet<LocalConnection> Set { get; } = [];

        /// <summary>A snapshot of the set, which senders iterate outside of the lock. The first send after a change creates the snapshot.</summary>
        public LocalConnection[]? Copy { get; set; }
    }
}
