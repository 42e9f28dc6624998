using System.Text.Json.Serialization;

namespace Swim.Benchmarks.Messages;

/// <summary>One of the systems that are compared.</summary>
internal sealed record Variant(string System, bool IsEncrypted)
{
    public static readonly Variant Redis = new("redis", false);
    public static readonly Variant Swim = new("swim", false);
    public static readonly Variant EncryptedSwim = new("swim", true);

    public override string ToString() => IsEncrypted ? $"{System}, encrypted" : System;
}

/// <summary>What member 0 sends for a time.</summary>
/// <param name="Work">Either <c>call</c>, or a way to send to all other members, such as <c>publish</c>.</param>
/// <param name="Bytes">The size of each payload.</param>
/// <param name="Seconds">How long it sends.</param>
/// <param name="PerSecond">A fixed rate, at which delays are recorded; null for as fast as possible.</param>
internal sealed record Load(string Work, int Bytes, double Seconds, int? PerSecond = null)
{
    public const string Publish = "publish";
    public const string Call = "call";
    public const int ModestRate = 500;

    public bool GoesToAll => Work != Call;
}

/// <summary>The first line that a member's process reads. The process answers with its <see cref="ICarrier.Address"/>.</summary>
internal sealed record Setup(Variant Variant, int Index, int Members, string? FirstAddress, string? Key);

/// <summary>Each further line that a member's process reads. The process answers each command with one line.</summary>
[JsonDerivedType(typeof(GetReady), nameof(GetReady))]
[JsonDerivedType(typeof(Begin), nameof(Begin))]
[JsonDerivedType(typeof(Finish), nameof(Finish))]
[JsonDerivedType(typeof(ReadVitals), nameof(ReadVitals))]
internal abstract record Command
{
    public sealed record GetReady : Command;

    /// <summary>Member 0 begins to send, and the others begin to expect that.</summary>
    public sealed record Begin(Load Load) : Command;

    /// <summary>Asks for the <see cref="Tally"/> of the load. A subscriber first waits for the published number of messages.</summary>
    public sealed record Finish(long Published) : Command;

    public sealed record ReadVitals : Command;
}

/// <summary>What one member saw of a load.</summary>
/// <param name="Count">The messages that it sent or received.</param>
/// <param name="Faults">The messages that were missing, out of order or damaged, and the marks, which report missing messages or a sender that is gone.</param>
/// <param name="BeganAt">The monotonic clock when it began.</param>
/// <param name="EndedAt">The monotonic clock after its last message.</param>
/// <param name="DelaysMs">The delay of each message, if the load has a fixed rate.</param>
internal sealed record Tally(long Count, long Faults, long BeganAt, long EndedAt, double[] DelaysMs);

/// <summary>The state of a member's process. The suspicions and the probes are those since the previous reading.</summary>
internal sealed record Vitals(
    long Sent,
    long ResidentBytes,
    long HeapBytes,
    double CompilingMs,
    long Suspicions,
    double[] ProbesMs
);
