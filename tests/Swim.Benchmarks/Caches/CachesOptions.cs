using System.Globalization;

namespace Swim.Benchmarks.Caches;

/// <summary>The command line of <see cref="CachesMode"/>.</summary>
internal sealed record CachesOptions
{
    public const string Usage = """
        caches [--system swim|fusion|own] [--instances N] [--json]
                                                          caches beside FusionCache with Redis, in separate processes: from a
                                                          removal to a miss, and a local hit; 20 minutes; not on Windows;
                                                          own is an application's own cache, with Swim and with Redis's pub/sub
        """;

    public CacheVariant[] Variants { get; private init; } = [CacheVariant.Swim, CacheVariant.Fusion];
    public int[] Instances { get; private init; } = [3, 8];
    public bool IsJson { get; private init; }

    /// <exception cref="FormatException">An option is unknown, or its value is wrong.</exception>
    public static CachesOptions Parse(string[] arguments) =>
        arguments switch
        {
            [] => new CachesOptions(),
            ["--json", .. var rest] => Parse(rest) with { IsJson = true },
            ["--system", "swim", .. var rest] => Parse(rest) with { Variants = [CacheVariant.Swim] },
            ["--system", "fusion", .. var rest] => Parse(rest) with { Variants = [CacheVariant.Fusion] },
            ["--system", "own", .. var rest] => Parse(rest) with
            {
                Variants = [CacheVariant.OwnWithSwim, CacheVariant.OwnWithRedis],
            },
            ["--system", ..] => throw new FormatException("--system needs swim, fusion or own."),
            ["--instances", var word, .. var rest]
                when int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
                    && count is >= 2 and <= 32 => Parse(rest) with
            {
                Instances = [count],
            },
            ["--instances", ..] => throw new FormatException("--instances needs a number from 2 to 32."),
            _ => throw new FormatException($"{arguments[0]} is not an option of caches."),
        };
}
