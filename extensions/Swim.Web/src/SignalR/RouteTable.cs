namespace Swim.Web.SignalR;

/// <summary>
/// A copy of another instance's routes, which are the hashes of the audiences that have connections at that instance. The copy either has all routes
/// of one version, or is unknown. An unknown table is assumed to contain every route, so a fault here causes needless messages and loses none. Any
/// thread may use this class.
/// </summary>
/// <param name="capacity">The most routes that it keeps. A larger table stays unknown.</param>
internal sealed class RouteTable(int capacity = RouteTable.MaxRoutes)
{
    public const int MaxRoutes = 4_000_000;

    private readonly Lock _lock = new();
    private HashSet<ulong> _routes = [];
    private ulong _version;
    private ulong _nextOffset;

    // The highest version that the other instance has mentioned. A table that arrives later but is older must not be used.
    private ulong _latest;

    public bool IsKnown { get; private set; }

    /// <summary>Whether the other instance had more routes than the capacity when it last sent its table.</summary>
    public bool IsTooLarge { get; private set; }

    public bool MayContain(ulong route)
    {
        lock (_lock)
        {
            return !IsKnown || _routes.Contains(route);
        }
    }

    /// <summary>Whether the table is known and has the route. Unlike <see cref="MayContain"/>, this method returns false while the table is unknown.</summary>
    public bool Contains(ulong route)
    {
        lock (_lock)
        {
            return IsKnown && _routes.Contains(route);
        }
    }

    public void Apply(TablePart part)
    {
        lock (_lock)
        {
            if (part.Offset == 0)
            {
                Forget();
                _version = part.Version;
            }

            IsTooLarge = part.Total > (ulong)capacity;
            var end = part.Offset + (ulong)part.Routes.Length;
            var isNext = part.Version == _version && part.Offset == _nextOffset && end <= part.Total;

            if (IsTooLarge || !isNext || part.Version < _latest)
            {
                Forget();
                return;
            }

            foreach (var route in part.Routes.Span)
            {
                _routes.Add(route);
            }

            _nextOffset = end;
            IsKnown = end == part.Total;
        }
    }

    public void Apply(RouteChange change)
    {
        lock (_lock)
        {
            _latest = Math.Max(_latest, change.Version);

            if (!IsKnown || change.Version <= _version)
            {
                return;
            }

            if (change.Version != _version + 1 || _routes.Count + change.Added.Length > capacity)
            {
                Forget();
                return;
            }

            _version = change.Version;
            _routes.UnionWith(change.Added);
            _routes.ExceptWith(change.Removed);
        }
    }

    /// <summary>Forgets the table if it is older than a version whose change should have arrived.</summary>
    public void Require(ulong version)
    {
        lock (_lock)
        {
            _latest = Math.Max(_latest, version);

            if (_version < version)
            {
                Forget();
            }
        }
    }

    public void Forget()
    {
        lock (_lock)
        {
            IsKnown = false;
            _routes = [];
            _nextOffset = 0;
        }
    }
}
