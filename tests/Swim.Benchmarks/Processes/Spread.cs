using System.Globalization;

namespace Swim.Benchmarks;

/// <summary>The median and the range of some samples, with three decimals.</summary>
internal sealed record Spread(double Median, double Least, double Most)
{
    /// <summary>Returns null without samples.</summary>
    public static Spread? Of(IReadOnlyCollection<double> samples) =>
        Report.Quantile([.. samples], 0.5) is { } median
            ? new(median, Math.Round(samples.Min(), 3), Math.Round(samples.Max(), 3))
            : null;

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Median} ({Least}-{Most})");
}
