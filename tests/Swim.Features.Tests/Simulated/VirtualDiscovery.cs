using Swim.ServiceDiscovery;

namespace Swim.Features.Tests;

/// <summary>Service discovery in the virtual cluster.</summary>
internal static class VirtualDiscovery
{
    /// <summary>Returns the table of a process that is starting, which follows its events from the first on.</summary>
    public static ServiceTable Attach(VirtualProcess process)
    {
        var table = new ServiceTable();
        var follower = new ServiceFollower(table, process.Context.CreateLogger(process.Log));
        process.Watched += watched => follower.Take(watched);
        return table;
    }
}
