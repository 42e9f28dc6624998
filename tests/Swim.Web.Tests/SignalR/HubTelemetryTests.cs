using System.Text.RegularExpressions;

namespace Swim.Web.Tests.SignalR;

public sealed class HubTelemetryTests : HubFarm
{
    [Fact]
    public async Task The_page_lists_every_metric_with_its_unit()
    {
        var server = await StartAsync();
        var page = RepositoryFiles.Section("docs/telemetry.md", "SignalR");

        var rows = Regex.Matches(page, @"^\| `(swim\.[\w.]+)` \| counter \| `(.+?)`", RegexOptions.Multiline);

        Assert.Equal(
            server.Meters.Instruments.Select(instrument => $"{instrument.Name} {instrument.Unit}"),
            rows.Select(row => $"{row.Groups[1]} {row.Groups[2]}")
        );
    }
}
