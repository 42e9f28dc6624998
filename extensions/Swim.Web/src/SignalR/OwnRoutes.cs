using System.Runtime.InteropServices;

namespace Swim.Web.SignalR;

/// <summary>
/// The routes for which this instance has connections. A route is the hash of an <see cref="Audience"/>, such as a group or a user. Each change gets
/// the next version. Frames are handed over under the lock, so they leave in the order of their versions. Any thread may use this class.
/// </summary>
/// <param name="publish">Sends a change to all other instances, without waiting.</param>
internal sealed class OwnRoutes(Action<RouteChange> publish)
{
    // A frame has at most 256 KiB of routes.
    private const int RoutesPerFrame = 32 << 10;

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, (int Connections, ulong AddedIn)> _routes = [];
    private ulong _version;
    private bool _hasSentTable;

    /// <summary>Counts one more connection for each route.</summary>
    /// <returns>The first version that has all these routes. Another caller may just have added them.</returns>
    public ulong Add(ReadOnlySpan<ulong> routes)
    {
        lock (_lock)
        {
            List<ulong>? added = null;
            ulong version = 0;

            foreach (var route in routes)
            {
                ref var entry = ref CollectionsMarshal.GetValueRefOrAddDefault(
                    _routes,
                    route,
                    out var exists
                );

                if (!exists)
                {
                    entry.AddedIn = _version + 1;
                    added ??= [];
                    added.Add(route);
                }

                entry.Connections++;
                version = Math.Max(version, entry.AddedIn);
            }

            if (added is not null)
            {
                Announce([.. added], []);
            }

            return version;
        }
    }

    /// <summary>The version that added a route, or zero if it is not in the table.</summary>
    public ulong VersionOf(ulong route)
    {
        lock (_lock)
        {
            return _routes.GetValueOrDefault(route).AddedIn;
        }
    }

    /// <summary>Counts one connection less for each route.</summary>
    public void Remove(ReadOnlySpan<ulong> routes)
    {
        lock (_lock)
        {
            List<ulong> removed = [];

            foreach (var route in routes)
            {
                ref var entry = ref CollectionsMarshal.GetValueRefOrNullRef(_routes, route);
                entry.Connections--;

                if (entry.Connections == 0)
                {
                    _routes.Remove(route);
                    removed.Add(route);
                }
            }

            foreach (var some in removed.Chunk(RoutesPerFrame))
            {
                Announce([], some);
            }
        }
    }

    /// <summary>Hands over the whole table, in at least one part.</summary>
    public void SendTable(Action<TablePart> send)
    {
        lock (_lock)
        {
            _hasSentTable = true;
            ulong[] routes = [.. _routes.Keys];
            var offset = 0;

            do
            {
                var part = routes.AsMemory(offset, Math.Min(RoutesPerFrame, routes.Length - offset));
                send(new TablePart(_version, (ulong)offset, (ulong)routes.Length, part));
                offset += part.Length;
            } while (offset < routes.Length);
        }
    }

    private void Announce(ulong[] added, ulong[] removed)
    {
        _version++;

        // No change is published before the table was first sent, so an instance that has always been alone sends nothing.
        if (_hasSentTable)
        {
            publish(new RouteChange(_version, added, removed));
        }
    }
}
