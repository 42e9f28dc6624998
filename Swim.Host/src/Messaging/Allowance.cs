namespace Swim.Host;

/// <summary>Who uses a name of messages.</summary>
internal enum NameOwner
{
    Application,

    /// <summary>A feature of this library that needs channels.</summary>
    Feature,

    /// <summary>A feature that also works with members without an offer, as jobs and caches do (R21.7, R22.7).</summary>
    FeatureWithFallback,
}

/// <summary>Tells the owner of a name by its prefix. Features whose names have no such prefix say so when they subscribe.</summary>
internal static class NameOwners
{
    public static NameOwner Of(string name) =>
        name.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal) ? NameOwner.FeatureWithFallback
        : name.StartsWith("swim.", StringComparison.Ordinal) ? NameOwner.Feature
        : NameOwner.Application;
}

/// <summary>
/// R20.12: counts the calls and the waiting bytes that share one set of limits. The application has one allowance. The calls of each
/// feature have their own, so that no load of the application can starve a lease, the key ring or a confirmation.
/// </summary>
internal sealed class Allowance(int maxCalls, bool isOfFeature)
{
    public int MaxCalls => maxCalls;
    public bool IsOfFeature => isOfFeature;
    public int OwnCalls { get; set; }
    public int IncomingCalls { get; set; }
    public long WaitingBytes { get; set; }

    /// <summary>An application may lower its limit for the sake of its handlers, which must not leave a feature too few calls.</summary>
    public static Allowance ForFeature(MessagingOptions options) =>
        new(Math.Max(options.MaxCallsInFlight, MessagingOptions.DefaultMaxCallsInFlight), isOfFeature: true);
}
