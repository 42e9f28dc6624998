using Swim.Host;

namespace Swim.Web;

/// <summary>Options that all rate limits of an instance share.</summary>
public sealed class SwimRateLimitOptions
{
    /// <summary>
    /// How long a request waits for the instance that counts its key. After that time, this instance decides by its local quota of the
    /// limit. The default is one second, which outlasts TCP's repetition of a lost packet. The bounds are 1 ms and 2 seconds.
    /// </summary>
    public TimeSpan OwnerTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The most keys that one limit counts at this instance. Beyond it, those that are furthest from their limit are forgotten.
    /// The default is 100,000, and the bounds are 1 and 1,048,576.
    /// </summary>
    public int MaxKeys { get; set; } = 100_000;

    /// <summary>
    /// Whether <c>GetStatistics</c> blocks its thread until the instance that counts the key has answered, which takes a round trip and at most
    /// <see cref="OwnerTimeout"/>. The default is false, and the statistics are then those of the last answer.
    /// </summary>
    public bool BlockForOwner { get; set; }

    internal SwimRateLimitOptions Checked()
    {
        var isInBounds =
            OwnerTimeout >= TimeSpan.FromMilliseconds(1) && OwnerTimeout <= TimeSpan.FromSeconds(2);
        Bounds.Require(isInBounds, nameof(OwnerTimeout), "must be from 1 ms to 2 seconds", OwnerTimeout);
        Bounds.RequireCapacity(MaxKeys, nameof(MaxKeys));
        return (SwimRateLimitOptions)MemberwiseClone();
    }
}
