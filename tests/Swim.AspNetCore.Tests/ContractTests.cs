using Swim.Host;

namespace Swim.AspNetCore.Tests;

/// <summary>The tool reads what the dashboard writes.</summary>
public sealed class ContractTests
{
    [Fact]
    public void Evidence_and_hints_survive_the_json_and_what_is_unknown_is_skipped()
    {
        var (time, member) = (DateTimeOffset.UnixEpoch, Node(2).EndPoint);
        var hint = new SwimHint(SwimHintKind.LostLink, time, Node(1), member, "A link is lost.");
        var piece = new SwimEvidence(
            time,
            Node(1),
            EvidenceKind.ProbeFailed,
            Node(2),
            Node(3),
            4,
            5,
            [Node(6)],
            [Node(7)],
            8,
            TimeSpan.FromSeconds(9),
            true
        );
        var json = Write([piece], [hint]);

        var view = Read(json.Insert(1, "\"later\":[null],"));
        Assert.Equal(json, Write([.. Why.EvidenceOf(view)], [.. Why.HintsOf(view, member)]));
        Assert.Empty(Why.EvidenceOf(Read(json.Replace("probe-failed", "later"))));
        Assert.Empty(Why.HintsOf(Read(json.Replace("lost-link", "later")), member));
        Assert.All(
            ["null", "{}", json.Replace("[{", "[null,{"), json.Replace("\"lost-link\"", "null")],
            wrong => Assert.Throws<JsonException>(() => Read(wrong))
        );

        string Write(SwimEvidence[] evidence, SwimHint[] hints) =>
            JsonSerializer.Serialize(
                Why.ViewOf(SwimExplanation.Of(member, evidence, hints), evidence),
                DashboardJson.Default.WhyView
            );
    }

    private static NodeIdentity Node(int port) => new(new IPEndPoint(IPAddress.Loopback, port), 1);

    private static WhyView Read(string json) => DashboardJson.Read<WhyView>(JsonElement.Parse(json));
}
