using System.Text.Json;

namespace Swim.Benchmarks;

/// <summary>Prints rows as they come: each as a line of JSON, or as a table whose columns are the same fields.</summary>
internal sealed class Report(bool isJson)
{
    private bool _hasHeading;

    /// <summary>The value below which this share of the samples lies, to the microsecond; null without samples.</summary>
    public static double? Quantile(double[] milliseconds, double share) =>
        milliseconds.Length == 0
            ? null
            : Math.Round(
                milliseconds.Order().ElementAt((int)Math.Ceiling(share * milliseconds.Length) - 1),
                3
            );

    public void Add(object row)
    {
        if (isJson)
        {
            Console.WriteLine(JsonSerializer.Serialize(row));
            return;
        }

        var fields = JsonSerializer.SerializeToElement(row).EnumerateObject().ToList();

        if (!_hasHeading)
        {
            Console.WriteLine(string.Concat(fields.Select(field => Cell(field, field.Name))));
            _hasHeading = true;
        }

        Console.WriteLine(string.Concat(fields.Select(field => Cell(field, $"{field.Value}"))));
    }

    private static string Cell(JsonProperty field, string text) =>
        " " + (text == "" ? "-" : text).PadLeft(Math.Max(field.Name.Length, 9) + 1);
}
