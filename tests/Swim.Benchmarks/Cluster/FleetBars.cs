using ScottPlot;

namespace Swim.Benchmarks.Cluster;

/// <summary>Draws each figure of Swim as a multiple of that of memberlist.</summary>
internal static class FleetBars
{
    public static void Draw(string file, List<FleetRow> rows)
    {
        using var plot = new Plot();
        plot.Title("Swim divided by memberlist; less is better", 15);
        var compared = rows.FindAll(row => row is { Swim: >= 0, Memberlist: > 0 });
        var figures = compared.Select(row => row.Figure).Distinct().Reverse().ToList();
        var sizes = compared.GroupBy(row => row.Members).ToList();
        var width = 0.8 / sizes.Count;

        foreach (var (index, size) in sizes.Index())
        {
            var color = new ScottPlot.Palettes.Category10().GetColor(index);
            var bars = size.Select(row => new Bar
            {
                Position = figures.IndexOf(row.Figure) + 0.4 - (width * (index + 0.5)),
                Value = row.Swim!.Value / row.Memberlist!.Value,
                Size = width,
                FillColor = color,
                Orientation = Orientation.Horizontal,
            });
            plot.Add.Bars(bars.ToList()).LegendText = $"{size.Key} members";
        }

        plot.Add.VerticalLine(1, color: Colors.Black);
        plot.Axes.Left.SetTicks(Generate.Consecutive(figures.Count), [.. figures]);
        plot.Axes.Margins(left: 0);
        plot.ShowLegend(Edge.Bottom);
        plot.SaveSvg(file, 900, 560);
    }
}
