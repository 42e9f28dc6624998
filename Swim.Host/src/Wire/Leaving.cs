namespace Swim.Host;

/// <summary>
/// What may be assumed of a process whose member has left, while nothing shows that it has ended. Its host still finishes its requests, for
/// as long as its shutdown timeout allows, which other members do not know. So each wait takes the bound whose error it can afford.
/// </summary>
internal static class Leaving
{
    /// <summary>It has connected by then, if it has last messages. Waiting longer would hold up every subscriber, and a mark is no claim of its end.</summary>
    public static readonly TimeSpan ConnectTime = TimeSpan.FromSeconds(10);

    /// <summary>It has ended by then, unless its host has a longer shutdown timeout than the default.</summary>
    public static readonly TimeSpan UsualTime = TimeSpan.FromSeconds(30);

    /// <summary>It has ended by then even with a long timeout. This suits a wait that costs nothing, and whose early end would fail a request.</summary>
    public static readonly TimeSpan MaxTime = TimeSpan.FromMinutes(2);
}
