using Microsoft.Extensions.Logging;

namespace Swim.Host.Tests;

/// <summary>An error names the value that is wrong, and text from users stays text.</summary>
public sealed class ErrorTextTests
{
    private static readonly SwimNodeOptions Good = new()
    {
        BindEndPoint = new(System.Net.IPAddress.Loopback, 0),
    };

    [Fact]
    public void An_error_about_an_option_names_the_value_that_is_wrong()
    {
        var tooLong = "feature." + new string('k', 80);
        (SwimNodeOptions Options, string Text)[] cases =
        [
            (
                Good with
                {
                    Tags = Metadata.Tags(("zone", "a"), (tooLong, "v")),
                },
                $"the key '{tooLong[..60]}...' has 88"
            ),
            (Good with { Tags = Metadata.Tags(("zone\u001B", null!)) }, @"the tag 'zone\u001B' has no value"),
            (
                Good with
                {
                    Tags = Metadata.Tags(("a", "b"), ("notes", new string('v', 70_000))),
                },
                "largest tag is 'notes'"
            ),
            (Good with { Name = new string('n', 256) }, "...' has 256"),
            (Good with { ClusterName = "" }, "but is empty"),
            (Good with { AcceptedClusterNames = ["old", tooLong] }, "...' has 88"),
            (Good with { LeaveTimeout = TimeSpan.FromDays(2) }, "but is 2.00:00:00"),
            (Good with { EventQueueCapacity = -3 }, "but is -3"),
        ];

        Assert.All(cases, each =>
            Assert.Contains(each.Text, Assert.Throws<ArgumentException>(each.Options.Validate).Message)
        );
    }

    [Theory]
    [InlineData(10, "largest tag is 'notes'")]
    [InlineData(0, "fewer or shorter names")]
    public void The_error_about_too_much_metadata_names_no_tag_of_the_library(int length, string advice)
    {
        var tags = new Dictionary<string, string> { ["swim:offer"] = new('v', 70_000) };

        if (length > 0)
        {
            tags["notes"] = new string('v', length);
        }

        var error = Assert.Throws<ArgumentException>(() => Bounds.RequireMetadata(null, tags, 0, "tags"));
        Assert.Contains(advice, error.Message);
    }

    [Theory]
    [InlineData("zone=\u202Eeu\u2066\u200F", @"zone=\u202Eeu\u2066\u200F")]
    [InlineData("a\u001B[2J\u009B\r\nb\u2028", @"a\u001B[2J\u009B\r\nb\u2028")]
    [InlineData("Zürich 東京 می\u200Cخواهم 👩\u200D💻", "Zürich 東京 می\u200Cخواهم 👩\u200D💻")]
    public async Task The_log_writes_control_codes_and_direction_overrides_as_escapes(
        string text,
        string printed
    )
    {
        var inner = new TestLog();
        var log = new QueuedLog(inner);
        log.Log(LogLevel.Warning, default, text, null, (state, _) => state);
        await log.FlushAsync().Within("the entry is written");

        Assert.Equal(printed, Assert.Single(inner.Entries()).Message);
    }
}
