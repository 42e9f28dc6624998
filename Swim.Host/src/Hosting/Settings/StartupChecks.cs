using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Swim.Host;

/// <summary>
/// Decides whether a service may start its member, before the web server or the member has bound a socket. In Development, everything works on
/// loopback without settings. Anywhere else, a service needs seeds and a key.
/// </summary>
internal static class StartupChecks
{
    /// <exception cref="OptionsValidationException">The member must not start. The message lists all problems.</exception>
    public static void Run(
        IServiceProvider services,
        string member,
        MemberSettings settings,
        CheckBoard board
    )
    {
        var isDevelopment = board.IsDevelopment;
        var (node, problems) = (settings.Node, settings.Problems);
        var source = SettingsSource.Of(services, member);
        var isDeployed = !isDevelopment || node.IsReachable;
        var onLoopback = HasOnlyLoopbackSeeds(settings);

        // A test host gets its seeds when it starts.
        var needsSeeds = isDeployed && services.GetService<TestIsolation>() is null;
        var lacksSeeds = needsSeeds && (!settings.HasSeeds || onLoopback) && !MayLackSeeds(node);
        var lacksKey = isDeployed && !settings.HasKeys && !node.Acknowledges(ProductionCheck.NoKey);

        foreach (var stray in source.FindStrays(services, settings.Options))
        {
            problems.Add(stray);
        }

        // Seeds let a member choose among the addresses of its machine, so missing seeds are one problem and not two.
        problems.Check(() =>
            MachineAddresses.Choose(node, settings.HasSeeds || lacksSeeds, OptionNames.OfService)
        );

        string?[] found =
        [
            lacksSeeds ? NoSeeds(node, source, onLoopback) : null,
            lacksKey ? NoKey(node, source) : null,
            .. services.GetKeyedServices<StartupCheck>(member).Select(check => check(node)),
        ];

        foreach (var problem in found.OfType<string>())
        {
            problems.Add(problem);
        }

        if (!problems.IsEmpty)
        {
            var whose = member.Length == 0 ? "Swim" : $"Swim '{member}'";
            var forms = lacksSeeds || lacksKey ? Forms(services, source, isDevelopment) : "";
            throw new OptionsValidationException(
                member,
                typeof(SwimOptions),
                [$"{whose} cannot start:{problems}{forms}"]
            );
        }
    }

    /// <summary>
    /// Whether all seeds are on loopback, and include the member's own port. Each container would then found a cluster of its own. Such seeds are right only
    /// for instances that the user has confined to one machine.
    /// </summary>
    private static bool HasOnlyLoopbackSeeds(MemberSettings settings) =>
        settings is { HasSeedProviders: false, Node: var node }
        && (node.IsReachable || settings.HasDefaultBind)
        && node.Seeds.All(IsLoopback)
        && node.Seeds.Any(seed => seed.Port == node.BindEndPoint.Port);

    private static bool IsLoopback(SeedAddress seed) =>
        seed.Literal is { } literal
            ? IPAddress.IsLoopback(literal.Address)
            : $".{seed.Host.TrimEnd('.')}".EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);

    private static bool MayLackSeeds(SwimNodeOptions node) =>
        node.Acknowledges(ProductionCheck.NoSeeds) || node.Acknowledges(CheckOfSeeds(node));

    private static ProductionCheck CheckOfSeeds(SwimNodeOptions node) =>
        node.IsReachable ? ProductionCheck.NoSeeds : ProductionCheck.NoSettings;

    private static string NoSeeds(SwimNodeOptions node, SettingsSource source, bool onLoopback)
    {
        var port = node.BindEndPoint.Port is > 0 and var own ? own : AddressText.DefaultPort;
        var bind = node.IsReachable ? "" : $"\n    {source.VariableOf("Bind")}=:{port}";
        var id = CheckOfSeeds(node).Id;
        var besides = onLoopback ? $" beyond loopback ({string.Join(", ", node.Seeds.Take(3))})" : "";
        var oneMachine = onLoopback
            ? $"\nIf all instances run on one machine, without containers, keep the seeds and set {source.VariableOf("Bind")}=127.0.0.1:{port}."
            : "";

        return $"""
            {id}: This service has no Seeds{besides}, so each instance would be a cluster of its own, and run every job.
            Give all instances the same settings, with the names or addresses of their machines:{bind}
                {source.VariableOf("Seeds")}=host-1:{port},host-2:{port}{oneMachine}
            If only one instance ever runs, acknowledge the check {ProductionCheck.NoSeeds.Id} instead.
            """;
    }

    private static string NoKey(SwimNodeOptions node, SettingsSource source)
    {
        var risk = $"{ProductionCheck.NoKey.Id}: {MemberChecks.RiskWithoutKey(node)}";
        var keysFile = source.VariableOf("KeysFile");

        return node.WireProtocol?.IsFoca == true
            ? $"{risk}\n{MemberChecks.FocaHasNoKey}"
            : $"""
                {risk}
                Create one key with 'openssl rand -base64 32' or 'swim keygen'. Give it to all instances, or name a file with it in {keysFile}:
                    {source.VariableOf("Keys")}=KEY
                If the cluster already runs without a key, a key alone would split it. Deploy the key with {source.VariableOf(
                    "Encryption"
                )}=Accepted, then with Preferred, and then with Required.
                To run without a key in a trusted network, acknowledge the check {ProductionCheck.NoKey.Id} instead.
                """;
    }

    private static string Forms(IServiceProvider services, SettingsSource source, bool isDevelopment)
    {
        var environment = services.GetService<IHostEnvironment>()?.EnvironmentName ?? Environments.Production;
        var development = isDevelopment
            ? ""
            : "\nOn a developer's machine, set DOTNET_ENVIRONMENT=Development, where a member on loopback needs no settings."
                + "\nIn a test, call services.IsolateSwim(), which gives the host a cluster of its own.";

        return $"""


            To acknowledge checks, list their ids with commas in {source.VariableOf("AcknowledgedChecks")}.
            The names with two underscores are environment variables. You can also write the settings into the section {source.Path} of appsettings.{environment}.json.
            Keep them out of appsettings.json, which every environment reads. Keep the key out of both files.{development}
            """.ReplaceLineEndings();
    }
}
