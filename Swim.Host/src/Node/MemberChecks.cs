using System.Net;

namespace Swim.Host;

/// <summary>
/// Runs the production checks that depend only on the options of a node. Other parts report their checks to the same <see cref="CheckBoard"/>.
/// </summary>
internal static class MemberChecks
{
    public const string FocaHasNoKey =
        "The packets of foca cannot be encrypted. Close the port to all but the members, and add no-key to AcknowledgedChecks.";

    public static string RiskWithoutKey(SwimNodeOptions options)
    {
        var bind = options.BindEndPoint;
        var open = IPAddress.IsLoopback(bind.Address) ? options.AdvertiseEndPoint ?? bind : bind;
        return $"This member has no key, so any process that reaches it at {open} could join the cluster, read its data and messages, and run its jobs.";
    }

    /// <summary>Returns the keys that a node starts with. It runs before the node binds a socket.</summary>
    /// <exception cref="SwimStartException">The node would admit strangers.</exception>
    public static IReadOnlyList<SwimKey> RequireKeys(SwimNodeOptions options)
    {
        if (options.KeyProvider is { } provider)
        {
            return provider.GetKeys() is { Count: > 0 } keys
                ? keys
                : throw new SwimStartException(
                    $"The KeyProvider {provider.GetType().Name} has returned no key. Store one there ('swim keygen' makes a key)."
                );
        }

        if (
            options is not { Keys.Count: 0, IsReachable: true }
            || options.Acknowledges(ProductionCheck.NoKey)
        )
        {
            return options.Keys;
        }

        var cure =
            options.WireProtocol?.IsFoca == true
                ? FocaHasNoKey
                : """
                    Create one key with 'openssl rand -base64 32' or 'swim keygen', and give it to all members:
                        Keys = [SwimKey.Parse(key)]
                    If the cluster already runs without a key, a key alone would split it. Deploy the key with Encryption = SwimEncryption.Accepted, then with Preferred, and then with Required.
                    To run without a key in a trusted network, set AcknowledgedChecks = ["no-key"] instead.
                    """;
        throw new SwimStartException($"{RiskWithoutKey(options)}\n{cure}".ReplaceLineEndings());
    }

    /// <param name="options">The options of the node.</param>
    /// <param name="local">The endpoint at which the node listens.</param>
    /// <param name="board">Receives the checks that fail.</param>
    public static void Run(SwimNodeOptions options, IPEndPoint local, CheckBoard board)
    {
        if (options is { HasKeys: true, RequiresKey: false } && (options.IsReachable || !board.IsDevelopment))
        {
            board.Set(
                ProductionCheck.PlainAccepted,
                $"Encryption is {options.Encryption}, so this member still trusts senders without the key, also with the requests that it forwards. Set it to Required when all members encrypt."
            );
        }

        if (options.IsReachable && !board.IsDevelopment)
        {
            CheckDeployment(options, board);
        }

        if (
            options is { IsPortOptional: true, HasDevelopmentBind: false }
            && local.Port != options.BindEndPoint.Port
        )
        {
            board.AddDoubtfulSetting(
                $"Bind has no port, and {options.BindEndPoint.Port} is taken, so this member listens at {local}. Write a port if others have this member as a seed, or 0 for any free one."
            );
        }

        if (
            options.WireProtocol?.IsFoca == true
            && (
                options.ClusterName != SwimNodeOptions.DefaultClusterName
                || options.AcceptedClusterNames.Count > 0
            )
        )
        {
            board.AddDoubtfulSetting(
                "The name of the cluster has no effect with a protocol of foca, whose packets carry none, so any cluster can join. Leave the name out."
            );
        }
    }

    private static void CheckDeployment(SwimNodeOptions options, CheckBoard board)
    {
        var hasSeeds = options.Seeds.Count + options.SeedProviders.Count > 0;

        if (hasSeeds && !options.HasKeys && options.ClusterName == SwimNodeOptions.DefaultClusterName)
        {
            board.Set(
                ProductionCheck.DefaultName,
                "This cluster has the default name and no key, so it merges with any other such cluster whose instance gets the address of an earlier member. Set ClusterName to a name for this environment alone."
            );
        }

        if (options.Config.ProbePeriod <= SwimConfig.Local().ProbePeriod)
        {
            board.Set(
                ProductionCheck.LocalPreset,
                "The timeouts are those for tests on one machine, and take a brief pause for a crash. Set Preset to Lan."
            );
        }
    }
}
