using System.Text.Json.Serialization;

namespace Swim.Benchmarks.Caches;

/// <summary>One of the caches that are compared.</summary>
internal sealed record CacheVariant(string System, bool WaitsForAll)
{
    public static readonly CacheVariant Fusion = new("fusion", false);
    public static readonly CacheVariant Swim = new("swim", false);
    public static readonly CacheVariant WaitingSwim = new("swim", true);
    public static readonly CacheVariant OwnWithSwim = new("own-swim", false);
    public static readonly CacheVariant OwnWithRedis = new("own-redis", false);

    public override string ToString() => WaitsForAll ? $"{System} with WaitForAllInstances" : System;
}

/// <summary>The first line that an instance's process reads. The process answers with its <see cref="ICacheInstance.Address"/>.</summary>
internal sealed record CacheSetup(CacheVariant Variant, int Instances, string? FirstAddress, string Key);

/// <summary>Each further line that an instance's process reads. All times are those of the monotonic clock, which the processes share.</summary>
[JsonDerivedType(typeof(GetReady), nameof(GetReady))]
[JsonDerivedType(typeof(Fill), nameof(Fill))]
[JsonDerivedType(typeof(Remove), nameof(Remove))]
[JsonDerivedType(typeof(Watch), nameof(Watch))]
[JsonDerivedType(typeof(ReadCompilingMs), nameof(ReadCompilingMs))]
[JsonDerivedType(typeof(MeasureHits), nameof(MeasureHits))]
internal closed record CacheCommand
{
    public sealed record GetReady : CacheCommand;

    /// <summary>Begins a round, and brings all its keys into the memory.</summary>
    public sealed record Fill(Round Round) : CacheCommand;

    /// <summary>Removes the keys, and answers with a <see cref="RemovalCall"/> for each watched one.</summary>
    public sealed record Remove(long StartAt) : CacheCommand;

    /// <summary>Answers with the time of the first miss of each watched key, or null if it stayed.</summary>
    public sealed record Watch(Round Round, long StartAt) : CacheCommand;

    public sealed record ReadCompilingMs : CacheCommand;

    /// <summary>Answers with a <see cref="HitCost"/> for each cache.</summary>
    public sealed record MeasureHits : CacheCommand;
}

/// <summary>When a call of <c>RemoveAsync</c> began and completed.</summary>
internal readonly record struct RemovalCall(long BeganAt, long EndedAt);
