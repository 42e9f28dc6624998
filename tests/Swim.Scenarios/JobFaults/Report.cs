using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Scenarios.JobFaults;

/// <summary>Prints the results.</summary>
internal static class Report
{
    private static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    public static void Print(Trial[] trials, bool asJson)
    {
        if (asJson)
        {
            Console.WriteLine(JsonSerializer.Serialize(trials, JsonOptions));
            return;
        }

        var variants = trials
            .OrderBy(trial => (trial.Mode, trial.Witness))
            .ToLookup(trial => trial.Setup.Variant);

        foreach (var variant in variants)
        {
            PrintGaps(variant.Key, [.. variant]);
        }

        PrintComparison(trials, [.. variants.Select(variant => variant.Key)]);

        double[] loads =
        [
            .. trials.Select(trial => double.Parse(trial.LoadAverage, CultureInfo.InvariantCulture)),
        ];
        Console.WriteLine(
            $"Load average: median {Median(loads):F1}, max {loads.Max():F1}, on {Environment.ProcessorCount} cores."
        );

        foreach (var trial in trials)
        {
            foreach (var violation in trial.Violations)
            {
                Console.WriteLine($"{trial.Fault} of {trial.Setup}: {violation}");
            }
        }
    }

    private static void PrintGaps(string variant, Trial[] trials)
    {
        int[] sizes = [.. trials.Select(trial => trial.Size).Distinct().Order()];
        var sizeHeads = string.Concat(sizes.Select(size => $"{$"max of {size}", 11}"));
        Console.WriteLine(
            $"The longest time of a trial without a run, in seconds, for the endless job and the scheduled one ({variant}):"
        );
        Console.WriteLine(
            $"{"fault", -21}{"trials", 7}{"median", 8}{sizeHeads}{"sched. median", 15}{"max", 7}{"cancelled", 11}{"violations", 12}"
        );

        foreach (var fault in trials.GroupBy(trial => trial.Fault).OrderBy(fault => fault.Key))
        {
            PrintRow(fault.Key, [.. fault], sizes);
        }

        Console.WriteLine();
    }

    private static void PrintComparison(Trial[] trials, string[] variants)
    {
        Console.WriteLine(
            "The most overlap of the endless job / its longest time without a holder, in seconds."
        );
        Console.WriteLine(
            "A > marks that no member took over within that time. The longest pause after the first takeover is in brackets."
        );
        Console.WriteLine(
            $"{"fault", -21}{"size", 5}{string.Concat(variants.Select(variant => $"{variant, 23}"))}"
        );

        foreach (var row in trials.GroupBy(trial => (trial.Fault, trial.Size)).OrderBy(row => row.Key))
        {
            var cells = variants.Select(variant =>
                $"{CellOf([.. row.Where(trial => trial.Setup.Variant == variant)]), 23}"
            );
            Console.WriteLine($"{row.Key.Fault, -21}{row.Key.Size, 5}{string.Concat(cells)}");
        }

        Console.WriteLine();
    }

    private static string CellOf(Trial[] trials)
    {
        if (trials.MaxBy(trial => trial.GapSeconds) is not { } longest)
        {
            return "-";
        }

        var gap = longest.LostQuorum ? $">{longest.GapSeconds:F0}" : $"{longest.GapSeconds:F1}";
        var later = trials.Max(trial => trial.LaterGapSeconds) is { } pause ? $" ({pause:F1})" : "";
        return $"{trials.Max(trial => trial.OverlapSeconds):F1} / {gap + later, 5}";
    }

    private static void PrintRow(string fault, Trial[] trials, int[] sizes)
    {
        var maxima = sizes
            .Select(size => trials.Where(trial => trial.Size == size).Max(trial => (double?)trial.GapSeconds))
            .Select(most => most is null ? $"{"-", 11}" : $"{most, 11:F1}");
        double[] scheduled = [.. trials.Select(trial => trial.ScheduledGapSeconds)];

        Console.WriteLine(
            $"{fault, -21}{trials.Length, 7}{Median(trials.Select(trial => trial.GapSeconds)), 8:F1}{string.Concat(maxima)}"
                + $"{Median(scheduled), 15:F1}{scheduled.Max(), 7:F1}"
                + $"{trials.Sum(trial => trial.Cancellations), 11}{trials.Sum(trial => trial.Violations.Count), 12}"
        );
    }

    private static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }
}
