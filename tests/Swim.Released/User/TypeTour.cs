using Swim.Host;
using static Swim.Released.User.Tour;

namespace Swim.Released.User;

/// <summary>Checks its own identity and codec with random traces, and parses Swim's types through <see cref="IParsable{TSelf}"/>.</summary>
internal static class TypeTour
{
    public static void Run()
    {
        var faults = SwimTraceCheck.FindFaults<Shelf>(
            (address, generation, randomSeed) =>
                new(new Shelf(address, generation), SwimConfig.Lan(), new ShelfCodec(), randomSeed),
            seeds: [1, 2]
        );
        Say("the faults of the own types", $"[{string.Join(' ', faults)}]");

        Say("a parsed identity", NodeIdentity.Parse("10.0.0.1:7946#7").Generation);
        Say("a parsed seed", SeedAddress.TryParse("web-1:7000", out var seed) ? seed.Port : null);
        Say("a text that is no key", SwimKey.TryParse("secret", out _));
        Say("a parsable identity", Parses<NodeIdentity>("10.0.0.1:7946#7"));
        Say("a parsable seed", Parses<SeedAddress>("web-1:7000"));
        Say("a parsable key", Parses<SwimKey>(SwimKey.Create().Reveal()));
        Say("the hint about a slow subscriber", (int)SwimHintKind.SlowSubscriber);
    }

    private static bool Parses<T>(string text)
        where T : IParsable<T> => T.TryParse(text, null, out _);
}
