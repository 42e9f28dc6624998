using System.Collections.Concurrent;
using Microsoft.Extensions.Options;

namespace Swim.Host;

/// <summary>
/// Replaces the addresses, seeds, keys and files in the options of every member of a test host. Other parts look for this service to leave
/// out their own files and waits.
/// </summary>
/// <param name="cluster">The cluster that the members join.</param>
/// <param name="configure">The test's own changes, which come last.</param>
internal sealed class TestIsolation(SwimTestCluster cluster, Action<SwimOptions>? configure)
    : IPostConfigureOptions<SwimOptions>
{
    private readonly ConcurrentQueue<TestMember> _members = [];

    public SwimTestCluster Cluster => cluster;

    /// <summary>The members of this host that have started, also those that have ended since.</summary>
    public TestMember[] Started => [.. _members.Where(member => member.Node is not null)];

    /// <param name="name">The name that was given to <c>AddSwim</c>.</param>
    /// <param name="clock">The clock of the host.</param>
    /// <param name="crash">Ends that member as a crash would.</param>
    public TestMember MemberOf(string name, TimeProvider clock, Func<CancellationToken, Task> crash)
    {
        var member = new TestMember(cluster.Members, cluster.Time, name, clock, crash);
        _members.Enqueue(member);
        return member;
    }

    /// <exception cref="InvalidOperationException">The test has crashed this host.</exception>
    public void ThrowIfCrashed()
    {
        if (_members.Any(member => member.HasCrashed))
        {
            throw new InvalidOperationException(
                "This test host has crashed, and cannot start again. To restart an instance, create a new host that calls IsolateSwim with the same cluster."
            );
        }
    }

    public void PostConfigure(string? name, SwimOptions options)
    {
        var key = cluster.Members.KeyOf(name ?? Options.DefaultName);
        options.Bind = "127.0.0.1:0";
        options.Advertise = null;
        options.Seeds.Clear();
        options.SeedsFile = null;
        options.MembersFile = null;
        options.KeysFile = null;
        options.Keys.Clear();
        options.Keys.Add(key.Reveal());
        options.RecordingPath = null;
        options.JoinTimeout = null;
        options.DrainTime = TimeSpan.Zero;

        if (options.ConfigureNode is { } configureNode)
        {
            options.ConfigureNode = isolated => Restore(isolated, configureNode(isolated));
        }

        configure?.Invoke(options);
    }

    /// <summary>Undoes what the application's ConfigureNode has done to the isolation, and keeps its other changes.</summary>
    private static SwimNodeOptions Restore(SwimNodeOptions isolated, SwimNodeOptions changed) =>
        changed with
        {
            BindEndPoint = isolated.BindEndPoint,
            AdvertiseEndPoint = isolated.AdvertiseEndPoint,
            AdvertiseWithin = isolated.AdvertiseWithin,
            Seeds = isolated.Seeds,
            SeedProviders = [],
            MembersPath = isolated.MembersPath,
            // The packets of foca cannot be encrypted.
            Keys = changed.WireProtocol?.IsFoca == true ? [] : isolated.Keys,
            KeyProvider = null,
            RecordingPath = isolated.RecordingPath,
        };
}
