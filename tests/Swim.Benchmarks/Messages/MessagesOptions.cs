using System.Globalization;

namespace Swim.Benchmarks.Messages;

/// <summary>The command line of <see cref="MessagesMode"/>. The first of each list is what an endurance run uses.</summary>
internal sealed record MessagesOptions
{
    public const string Usage = """
        messages [--system swim|redis] [--encrypted yes|no] [--work publish|call] [--members N] [--bytes N]
                 [--seconds N] [--json]                   direct messages beside Redis, in separate processes: delays, and
                                                          the rate that is held for N seconds; all rows take 12 minutes
        messages --endurance [--minutes N] [the options that choose a row] [--json]
                                                          the highest rate for five minutes: memory, suspicions and probes
        """;

    public string Mode { get; init; } = "messages";
    public Variant[] Variants { get; private init; } = [Variant.EncryptedSwim, Variant.Swim, Variant.Redis];
    public string[] Works { get; init; } = [Load.Publish, Load.Call];
    public int[] Members { get; init; } = [8, 3];
    public int[] Bytes { get; private init; } = [200, 16_384];
    public int Seconds { get; init; } = 5;
    public int Minutes { get; private init; } = 5;
    public bool IsEndurance { get; private init; }
    public bool IsJson { get; private init; }

    /// <summary>Returns these options, changed by a command line.</summary>
    /// <exception cref="FormatException">An option is unknown, or its value is wrong.</exception>
    public MessagesOptions Parse(IEnumerable<string> arguments)
    {
        var words = new Queue<string>(arguments);
        var options = this;

        while (words.TryDequeue(out var option))
        {
            options = options.With(option, words, Works);
        }

        return options.Variants.Length > 0
            ? options
            : throw new FormatException(
                "The options leave no row. Give --system and --encrypted at most once each; only Swim is run with encryption."
            );
    }

    private MessagesOptions With(string option, Queue<string> rest, string[] allWorks)
    {
        var hasEndurance = Mode == "messages";

        return option switch
        {
            "--json" => this with { IsJson = true },
            "--endurance" when hasEndurance => this with { IsEndurance = true },
            "--system" when OneOf("swim", "redis") is var system => Only(one => one.System == system),
            "--encrypted" when OneOf("yes", "no") is var answer => Only(one =>
                one.IsEncrypted == (answer == "yes")
            ),
            "--work" => this with { Works = [OneOf(allWorks[0], allWorks[1])] },
            "--members" => this with { Members = [Number(2, 32)] },
            "--bytes" => this with { Bytes = [Number(Payload.MinSize, 65_536)] },
            "--seconds" => this with { Seconds = Number(1, 3600) },
            "--minutes" when hasEndurance => this with { Minutes = Number(1, 1440), IsEndurance = true },
            _ => throw new FormatException($"{option} is not an option of {Mode}."),
        };

        MessagesOptions Only(Predicate<Variant> isChosen) =>
            this with
            {
                Variants = Array.FindAll(Variants, isChosen),
            };

        string OneOf(string one, string other) =>
            rest.TryDequeue(out var word) && (word == one || word == other)
                ? word
                : throw new FormatException($"{option} needs {one} or {other}.");

        int Number(int least, int most) =>
            rest.TryDequeue(out var word)
            && int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number >= least
            && number <= most
                ? number
                : throw new FormatException($"{option} needs a number from {least} to {most}.");
    }
}
