using System.Globalization;

namespace Swim.Repository.Tests;

/// <summary>The fixed limits in the manual are those of the code.</summary>
public sealed class LimitTests
{
    [Theory]
    [InlineData("the copy of another instance's SignalR", "RouteTable", "MaxRoutes")]
    [InlineData("the presence groups", "PresenceLimits", "MaxGroups")]
    [InlineData("a user id or a group name", "PresenceLimits", "MaxNameBytes")]
    [InlineData("the data of a connection", "PresenceLimits", "MaxDataBytes")]
    [InlineData("changes of presence", "PresenceWatchers", "MaxUnread")]
    [InlineData("cache keys whose last expiry", "KeyExpiry", "MaxKeys")]
    [InlineData("cache keys whose last expiry", "KeyExpiry", "MaxCharacters")]
    [InlineData("invalidations that are remembered", "RemovalClock", "GenerationSize")]
    [InlineData("recent writes", "RecentWrites", "MaxWrites")]
    [InlineData("invalidations that other instances", "RemovalSender", "MaxUnacceptedBytes")]
    [InlineData("updates that a browser", "DashboardMonitor", "LogCapacity")]
    [InlineData("names of missing services", "MissedServices", "MaxLogged")]
    [InlineData("baggage", "TraceHeaders", "MaxBaggageSize")]
    [InlineData("connections that have not proved", "ConnectionTable", "MaxHandshakes")]
    [InlineData("names that the dashboard counts", "TopicCounts", "MaxNames")]
    [InlineData("log entries", "QueuedLog", "Capacity")]
    [InlineData("bytes that wait for the file", "RecordingFiles", "MaxWaitingBytes")]
    [InlineData("requests to run one job", "JobTurns", "MaxRequests")]
    [InlineData("stack traces", "FailureTraces", "MaxTraces")]
    [InlineData("invalidations before the host", "RemovalSender", "MaxHeld")]
    [InlineData("recent invalidations", "RemovalJournal", "MaxBytes")]
    [InlineData("SignalR messages before", "HubSender", "MaxHeldBackBytes")]
    [InlineData("names of rate limits", "RateLimitExtension", "MaxLimits")]
    [InlineData("rate limits that an instance counts", "OwnedCounts", "MaxTables")]
    [InlineData("one member's report", "ServedPage", "MaxReportBytes")]
    public void The_page_of_limits_has_the_value_of_the_code(string row, string type, string constant)
    {
        const BindingFlags Any = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static;
        var field = Project
            .Production.Where(project => project.File.EndsWith(".csproj", StringComparison.Ordinal))
            .SelectMany(project => project.Assembly.GetTypes())
            .Where(candidate => candidate.Name == type)
            .Select(candidate => candidate.GetField(constant, Any))
            .Single(candidate => candidate is not null)!;
        var value = Convert.ToDouble(field.GetRawConstantValue(), CultureInfo.InvariantCulture);
        var line = (RepositoryFiles.Read("docs", "limits.md") + RepositoryFiles.Read("spec", "limits.md"))
            .Split('\n')
            .Single(candidate => candidate.StartsWith($"| {row}", StringComparison.Ordinal));

        Assert.Matches(
            FormattableString.Invariant($" ({value:N0}|{value / (1 << 10)} KiB|{value / (1 << 20)} MiB) "),
            line.Split('|')[2]
        );
    }
}
