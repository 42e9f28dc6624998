using System.Globalization;
using System.Text.Json;

namespace Swim.JobFaults;

/// <summary>Prints the results.</summary>
internal static class Report
{
    private static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
    };

    public static void Print(Trial[] trials, bool asJson)
    {
        if (asJson)
        {
            Console.WriteLine(JsonSerializer.Serialize(trials, JsonOptions));
            return;
        }

        int[] sizes = [.. trials.Select(trial => trial.Size).Distinct().Order()];
        var sizeHeads = string.Concat(sizes.Select(size => $"{$"max of {size}", 11}"));
        Console.WriteLine(
            "The longest time of a trial without a run, in seconds, for the endless job and the scheduled one:"
        );
        Console.WriteLine(
            $"{"fault", -21}{"trials", 7}{"median", 8}{sizeHeads}{"sched. median", 15}{"max", 7}{"cancelled", 11}{"violations", 12}"
        );

        foreach (var fault in trials.GroupBy(trial => trial.Fault).OrderBy(fault => fault.Key))
        {
            PrintRow(fault.Key, [.. fault], sizes);
        }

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
                Console.WriteLine($"{trial.Fault} of {trial.Size}: {violation}");
            }
        }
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
