namespace Swim.Host;

/// <summary>Who uses a message name: the application, or a feature of this library.</summary>
internal enum NameOwner
{
    Application,
    Feature,
}

/// <summary>Derives the owner of a name from its prefix. A feature whose names have no such prefix states the owner when it subscribes.</summary>
internal static class NameOwners
{
    public static NameOwner Of(string name) =>
        name.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal)
        || name.StartsWith("swim.forwarding.", StringComparison.Ordinal)
            ? NameOwner.Feature
            : NameOwner.Application;
}

/// <summary>
/// R20.12: counts the calls that share one limit. The application has one allowance. The calls of each feature have
/// their own allowance, so that no load of the application can starve a lease, the key ring or a confirmation.
/// </summary>
internal sealed class Allowance(int maxCalls, bool isOfFeature)
{
    public int MaxCalls => maxCalls;
    public bool IsOfFeature => isOfFeature;
    public int OwnCalls { get; set; }
    public int IncomingCalls { get; set; }

    /// <summary>
    /// Creates the allowance of a feature, with at least the default limit of calls. An application may lower the limit to protect its handlers, and
    /// that must not leave a feature too few calls.
    /// </summary>
    public static Allowance ForFeature(MessagingOptions options) =>
        new(Math.Max(options.MaxCallsInFlight, MessagingOptions.DefaultMaxCallsInFlight), isOfFeature: true);
}
