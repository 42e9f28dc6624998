namespace Swim.Host;

/// <summary>
/// Bounds on how long a process keeps running after its member has left. The process still finishes its requests, for as long as its shutdown timeout allows,
/// and other members do not know that timeout. So each wait chooses the bound whose error does it the least harm.
/// </summary>
internal static class Leaving
{
    /// <summary>
    /// The time within which the process connects if it has last messages to send. A longer wait would delay every subscriber, and the mark that subscribers
    /// then get does not claim that the process has ended.
    /// </summary>
    public static readonly TimeSpan ConnectTime = TimeSpan.FromSeconds(10);

    /// <summary>The time within which the process ends, unless its host has a longer shutdown timeout than the default.</summary>
    public static readonly TimeSpan UsualTime = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The time within which the process ends even with a long timeout. This suits a wait that costs nothing, and whose early end would fail a request.
    /// </summary>
    public static readonly TimeSpan MaxTime = TimeSpan.FromMinutes(2);
}
