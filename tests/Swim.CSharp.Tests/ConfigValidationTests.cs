namespace Swim.CSharp.Tests;

/// <summary>Messages name a field and its bound (R10.1). ConfigProperties of the core has the bounds.</summary>
public sealed class ConfigValidationTests
{
    private const string Duration = "must be more than zero and at most 49 days";
    private const string Byte = "must be from 1 to 255";
    private const string Size = "must be from 128 to 65507";

    private static readonly SwimConfig Good = SwimConfig.Lan();

    [Fact]
    public void All_faults_are_named_at_once()
    {
        var config = Good with { IndirectProbes = 0, MaxPacketSize = 0, RemoveDownAfter = TimeSpan.Zero };
        config = config with { ProbeRtt = config.ProbePeriod };
        var message = Assert.Throws<ArgumentException>(config.Validate).Message;
        Assert.Contains("ProbeRtt must be less than ProbePeriod", message, StringComparison.Ordinal);
        Assert.Contains($"IndirectProbes {Byte}", message, StringComparison.Ordinal);
        Assert.Contains($"MaxPacketSize {Size}", message, StringComparison.Ordinal);
        Assert.Contains($"RemoveDownAfter {Duration}", message, StringComparison.Ordinal);
    }
}
