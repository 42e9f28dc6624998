namespace Swim.Host;

/// <summary>A check of a member's set-up. The table in <c>docs/production-checks.md</c> lists them all.</summary>
/// <param name="Id">The name by which settings and pipelines refer to it. It never changes.</param>
/// <param name="IsAdvice">
/// Whether a finding is only a warning in the log and in <c>swim doctor</c>. Such a check can only guess, so it must not fail a deployment.
/// </param>
internal sealed record ProductionCheck(string Id, bool IsAdvice)
{
    // This field must come first, because the initializers below add to it, and run in their textual order.
    private static readonly List<string> Defined = [];

    public static IReadOnlyList<string> Ids => Defined;

    public static ProductionCheck NoSettings { get; } = Define("no-settings");
    public static ProductionCheck NoKey { get; } = Define("no-key");
    public static ProductionCheck PlainAccepted { get; } = Define("plain-accepted");
    public static ProductionCheck NoSeeds { get; } = Define("no-seeds");
    public static ProductionCheck LocalPreset { get; } = Define("local-preset");
    public static ProductionCheck DoubtfulSetting { get; } = Define("doubtful-setting");
    public static ProductionCheck OpenDashboard { get; } = Define("open-dashboard");
    public static ProductionCheck ForwardingUnreachable { get; } = Define("forwarding-unreachable");
    public static ProductionCheck LoginName { get; } = Define("login-name");
    public static ProductionCheck LoginKeysOpen { get; } = Define("login-keys-open");
    public static ProductionCheck LoginKeysPlain { get; } = Define("login-keys-plain");
    public static ProductionCheck UnmappedHub { get; } = Define("unmapped-hub");
    public static ProductionCheck MixedGuarantees { get; } = Define("mixed-guarantees");
    public static ProductionCheck DefaultName { get; } = Define("default-name", isAdvice: true);
    public static ProductionCheck HiddenCrashes { get; } = Define("hidden-crashes", isAdvice: true);
    public static ProductionCheck LoginKeysLocal { get; } = Define("login-keys-local", isAdvice: true);
    public static ProductionCheck NoAffinity { get; } = Define("no-affinity", isAdvice: true);
    public static ProductionCheck NoPresence { get; } = Define("no-presence");
    public static ProductionCheck NoRateLimits { get; } = Define("no-rate-limits");

    private static ProductionCheck Define(string id, bool isAdvice = false)
    {
        Defined.Add(id);
        return new(id, isAdvice);
    }
}
