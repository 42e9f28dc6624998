using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>Keeps a <see cref="RemoteOwner"/> for each active member to which requests have been forwarded. Requests use it without the lock.</summary>
internal sealed class OwnerDirectory(IExtensionEffects effects, IHostEnvironment host) : Extension(effects)
{
    private readonly ConcurrentDictionary<NodeIdentity, RemoteOwner> _owners = [];

    private SwimSnapshot<NodeIdentity> Snapshot => Member.Snapshot!;

    public RemoteOwner Get(NodeIdentity identity)
    {
        if (!_owners.TryGetValue(identity, out var owner))
        {
            owner = _owners.GetOrAdd(identity, new RemoteOwner(identity, Member));

            // The map of owners can be older than the change that reported this member as gone.
            RemoveIfGone(identity);
        }

        return owner;
    }

    /// <summary>R29.6: whether an owner has the name of this application, or says with <c>InstanceOf</c> that it belongs to the same service.</summary>
    public bool IsOfThisApplication(NodeIdentity owner, HopTicket ticket) =>
        ticket.Application == host.ApplicationName
        || (ServiceOf(owner) is { } service && service == ServiceOf(Snapshot.Identity));

    /// <inheritdoc cref="MemberView.NameOf"/>
    public string Describe(NodeIdentity identity) => Member.View.NameOf(identity);

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        foreach (var identity in members)
        {
            RemoveIfGone(identity);
        }
    }

    private string? ServiceOf(NodeIdentity member) =>
        Snapshot.GetMetadata(member).Tags.GetValueOrDefault("instance-of");

    private void RemoveIfGone(NodeIdentity identity)
    {
        var standing = Snapshot.StandingOf(identity);

        if (standing != Standing.Active && _owners.TryRemove(identity, out var owner))
        {
            owner.EndAfter(standing == Standing.Left ? Leaving.MaxTime : TimeSpan.Zero);
        }
    }
}
