using System.Net;
using Microsoft.Extensions.Primitives;
using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>
/// Which members have which services, and tokens that tell when that changes. The cost of a change does not grow with the
/// number of members. Safe for use by any thread.
/// </summary>
internal sealed class ServiceTable
{
    private static readonly Dictionary<string, ServingMember> None = [];

    private readonly Lock _lock = new();
    private readonly Dictionary<IPEndPoint, Dictionary<string, ServingMember>> _members = [];
    private readonly Dictionary<string, Service> _services = new(StringComparer.Ordinal);

    /// <summary>The members that have a service, and a token that fires once they are others.</summary>
    public (IReadOnlyList<ServingMember> Members, IChangeToken Changed) Find(string service)
    {
        lock (_lock)
        {
            return _services.TryGetValue(service, out var found)
                ? ([.. found.Members.Values], new CancellationChangeToken(found.Changed.Token))
                : ([], new CancellationChangeToken(Appeared.Token));
        }
    }

    /// <summary>The members that have any service.</summary>
    public IReadOnlyList<IPEndPoint> Members
    {
        get
        {
            lock (_lock)
            {
                return [.. _members.Keys];
            }
        }
    }

    /// <summary>The names of the services that any member has.</summary>
    public IReadOnlyList<string> Names
    {
        get
        {
            lock (_lock)
            {
                return [.. _services.Keys];
            }
        }
    }

    // For all names that no member has: there is no end of those that a caller may ask for.
    private CancellationTokenSource Appeared { get; set; } = new();

    /// <summary>Replaces all services of a member; those that it does not have any more are gone.</summary>
    public void Set(IPEndPoint member, Dictionary<string, ServingMember> services)
    {
        var changed = new List<CancellationTokenSource>();

        lock (_lock)
        {
            var before = _members.GetValueOrDefault(member, None);

            foreach (var service in before.Keys.Union(services.Keys))
            {
                var now = services.GetValueOrDefault(service);

                if (!ServingMember.IsSame(before.GetValueOrDefault(service), now))
                {
                    changed.Add(Set(service, member, now));
                }
            }

            _members[member] = services;

            if (services.Count == 0)
            {
                _members.Remove(member);
            }
        }

        foreach (var source in changed)
        {
            // Fires at once. Those who listen run elsewhere, so their faults do not reach the events of the cluster.
            _ = Pool.CancelAsync(source);
        }
    }

    /// <summary>Changes one service of a member, and returns the token that is to tell of it.</summary>
    private CancellationTokenSource Set(string name, IPEndPoint member, ServingMember? now)
    {
        CancellationTokenSource changed;

        if (_services.TryGetValue(name, out var service))
        {
            changed = service.Changed;
            service.Changed = new CancellationTokenSource();
        }
        else
        {
            changed = Appeared;
            Appeared = new CancellationTokenSource();
            service = _services[name] = new Service();
        }

        if (now is not null)
        {
            service.Members[member] = now;
        }
        else if (service.Members.Remove(member) && service.Members.Count == 0)
        {
            _services.Remove(name);
        }

        return changed;
    }

    private sealed class Service
    {
        public Dictionary<IPEndPoint, ServingMember> Members { get; } = [];

        public CancellationTokenSource Changed { get; set; } = new();
    }
}
