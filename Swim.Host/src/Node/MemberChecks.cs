using System.Net;

namespace Swim.Host;

/// <summary>
/// Runs the production checks that depend only on the options of a node. Other parts report their checks to the same <see cref="CheckBoard"/>.
/// </summary>
internal static class MemberChecks
{
    /// <param name="options">The options of the node.</param>
    /// <param name="local">The endpoint at which the node listens.</param>
    /// <param name="board">Receives the checks that fail.</param>
    public static void Run(SwimNodeOptions options, IPEndPoint local, CheckBoard board)
    {
        var isReachable =
            !IPAddress.IsLoopback(local.Address)
            || (options.AdvertiseEndPoint is { } advertised && !IPAddress.IsLoopback(advertised.Address));

        if (isReachable)
        {
            CheckKeys(options, local, board);
        }

        if (options is { StrictGuarantees: true, Streams: false })
        {
            board.Set(
                ProductionCheck.MixedGuarantees,
                "This member has StrictGuarantees, but Streams is off, so its jobs have no lease and run on each side of a partition. Turn Streams on."
            );
        }

        if (!board.IsDevelopment)
        {
            CheckDeployment(options, local, isReachable, board);
        }

        board.SetDoubtfulSettings([.. options.WarningsAt(local)]);
    }

    private static void CheckKeys(SwimNodeOptions options, IPEndPoint local, CheckBoard board)
    {
        const string Risk =
            "Any process that reaches the port can join the cluster, read and send messages, run jobs and clear caches.";

        if (!options.HasKeys)
        {
            var cure =
                options.WireProtocol?.IsFoca == true
                    ? "The packets of foca cannot be encrypted, so close the port to all but the members."
                    : "Give all members the same KeysFile or Keys ('swim keygen' makes a key).";
            board.Set(
                ProductionCheck.NoKey,
                $"This member listens at {local} without a key, so its traffic is neither authenticated nor encrypted. {Risk} {cure}"
            );
        }
        else if (options.Encryption != SwimEncryption.Required)
        {
            board.Set(
                ProductionCheck.PlainAccepted,
                $"Encryption is {options.Encryption}, so this member still trusts senders without the key, also with the requests that it forwards. Set it to Required when all members encrypt."
            );
        }
    }

    private static void CheckDeployment(
        SwimNodeOptions options,
        IPEndPoint local,
        bool isReachable,
        CheckBoard board
    )
    {
        var hasSeeds = options.Seeds.Count + options.SeedProviders.Count > 0;

        if (!hasSeeds && isReachable)
        {
            board.Set(
                ProductionCheck.NoSeeds,
                "This member has no Seeds, so it begins a cluster of its own at each start, and runs jobs and makes keys for logins as if it were the only instance. Give all instances the same Seeds, also the first."
            );
        }
        else if (!hasSeeds && options.HasDefaultBind)
        {
            board.Set(
                ProductionCheck.NoSettings,
                $"Neither Bind nor Seeds is set, so this member listens only at {local}, and each instance is a cluster of its own that shares nothing. In the section Swim, set Bind to :{local.Port}, Seeds to the addresses of the instances, and KeysFile."
            );
        }

        if (
            isReachable
            && hasSeeds
            && !options.HasKeys
            && options.ClusterName == SwimNodeOptions.DefaultClusterName
        )
        {
            board.Set(
                ProductionCheck.DefaultName,
                "This cluster has the default name and no key, so it merges with any other such cluster whose instance gets the address of an earlier member. Set ClusterName to a name for this environment alone."
            );
        }

        if (isReachable && options.Config.ProbePeriod <= SwimConfig.Local().ProbePeriod)
        {
            board.Set(
                ProductionCheck.LocalPreset,
                "The timeouts are those for tests on one machine, and take a brief pause for a crash. Set Preset to Lan."
            );
        }
    }
}
