namespace Swim.Host;

/// <summary>A check of a member's set-up. The table in <c>docs/production.md</c> lists them all.</summary>
/// <param name="Id">The name by which settings and pipelines refer to it. It never changes.</param>
internal sealed record ProductionCheck(string Id)
{
    public static ProductionCheck NoSettings { get; } = new("no-settings");
    public static ProductionCheck NoKey { get; } = new("no-key");
    public static ProductionCheck PlainAccepted { get; } = new("plain-accepted");
    public static ProductionCheck NoSeeds { get; } = new("no-seeds");
    public static ProductionCheck LocalPreset { get; } = new("local-preset");
    public static ProductionCheck DoubtfulSetting { get; } = new("doubtful-setting");
    public static ProductionCheck OpenDashboard { get; } = new("open-dashboard");
    public static ProductionCheck ForwardingUnreachable { get; } = new("forwarding-unreachable");
    public static ProductionCheck LoginName { get; } = new("login-name");
    public static ProductionCheck LoginKeysOpen { get; } = new("login-keys-open");
    public static ProductionCheck LoginKeysPlain { get; } = new("login-keys-plain");
    public static ProductionCheck UnmappedHub { get; } = new("unmapped-hub");
}
