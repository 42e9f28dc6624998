using System.Collections.Immutable;

namespace Swim.Host;

/// <summary>
/// The drivers of one member's extensions, in the order of attachment. Any thread may use the list, and notifying a driver never waits for its lock.
/// </summary>
internal sealed class AttachedExtensions
{
    private ImmutableList<IExtensionDriver> _drivers = [];

    public ImmutableList<IExtensionDriver> All => Volatile.Read(ref _drivers);

    public void Add(IExtensionDriver driver) =>
        ImmutableInterlocked.Update(ref _drivers, all => all.Add(driver));

    public void Remove(IExtensionDriver driver) =>
        ImmutableInterlocked.Update(ref _drivers, all => all.Remove(driver));

    public void Tell(NodeIdentity[] changed) => All.ForEach(driver => driver.Tell(changed));

    public void Tell(ClusterEvent published) => All.ForEach(driver => driver.Tell(published));
}
