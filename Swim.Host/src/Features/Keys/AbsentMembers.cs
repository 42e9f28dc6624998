using System.Collections.Concurrent;

namespace Swim.Host;

/// <summary>
/// The members that went Down lately and may still run, so that a rotation waits for them (R18.3). The loop of the node
/// changes them, and any thread may read them.
/// </summary>
internal sealed class AbsentMembers(TimeSpan retention, TimeProvider clock)
{
    private readonly ConcurrentDictionary<(UInt128, int), (NodeIdentity Identity, long Since)> _members =
        new();

    /// <summary>The members, without those that went longer ago than the retention.</summary>
    public IEnumerable<NodeIdentity> All =>
        _members.Values.Where(member => IsRecent(member.Since)).Select(member => member.Identity);

    public void Occurred(in SwimEvent<NodeIdentity> occurred)
    {
        var address = (occurred.Identity.AddressBits, occurred.Identity.Port);

        // A member that gave way to a new one in a full table is none of ours (R18.4).
        if (occurred.Kind == SwimEventKind.MemberDown && occurred.HasAfter && !occurred.After.HasLeft)
        {
            _members[address] = (occurred.Identity, clock.GetTimestamp());
        }
        else if (occurred.HasAfter && (occurred.After.IsActive || occurred.After.HasLeft))
        {
            // It is back, or a later process at the address takes its place.
            _members.TryRemove(address, out _);
        }
        else if (occurred.Kind == SwimEventKind.MemberForgotten)
        {
            Forget();
        }
    }

    private void Forget()
    {
        foreach (var (address, (_, since)) in _members)
        {
            if (!IsRecent(since))
            {
                _members.TryRemove(address, out _);
            }
        }
    }

    private bool IsRecent(long since) => clock.GetElapsedTime(since) < retention;
}
