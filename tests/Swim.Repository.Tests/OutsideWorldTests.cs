namespace Swim.Repository.Tests;

/// <summary>Sockets, files, meters and frameworks each have their rooms, and the others keep away from them.</summary>
public sealed class OutsideWorldTests
{
    // A type, or a namespace and all below it, and exactly the rooms that use it.
    private static readonly Dictionary<string, string[]> SystemUsedBy = new()
    {
        ["System.Net.Sockets.Socket"] = ["Swim.Cli/Agent", "Swim.Host/Sockets"],
        // The others only name families of addresses, and causes of failures.
        ["System.Net.Sockets"] =
        [
            "Swim.Aspire.Hosting/.",
            "Swim.CSharp/Identity",
            "Swim.Cli/Agent",
            // Its generated JSON code lists all types that an endpoint has.
            "Swim.Foca/.",
            "Swim.Host/Member",
            "Swim.Host/Sockets",
            // It catches the error for a name that DNS does not know.
            "Swim.ServiceDiscovery/.",
        ],
        ["System.Net.Dns"] = ["Swim.Host/Sockets", "Swim.ServiceDiscovery/."],
        ["System.Net.Http"] =
        [
            "Swim.Cli/Members",
            "Swim.Yarp/Options",
            "Swim.Yarp/Requests",
            "Swim.Yarp/Sending",
        ],
        ["System.IO.File"] =
        [
            "Swim.Aspire.Hosting/.",
            "Swim.Cli/Agent",
            "Swim.Cli/CommandLine",
            "Swim.Cli/Replay",
            "Swim.Cli/Simulate",
            "Swim.Host/Hosting",
            "Swim.Host/Sockets",
            "Swim.Partitioning/Jobs",
            "Swim.Simulation/Experiments",
            "Swim.Web/Checks",
            "Swim.Web/DataProtection",
        ],
        ["System.Diagnostics.ActivitySource"] = ["Swim.Host/Telemetry"],
        ["System.Diagnostics.Metrics.Meter"] =
        [
            "Swim.Caching/Backplane",
            "Swim.Host/Telemetry",
            "Swim.Partitioning/Jobs",
            "Swim.Partitioning/Ownership",
            "Swim.Partitioning/Workers",
            "Swim.Web/Presence",
            "Swim.Web/RateLimiting",
            "Swim.Web/SignalR",
            "Swim.Yarp/Telemetry",
        ],
        ["System.Diagnostics.Metrics.Counter"] =
        [
            "Swim.Caching/Backplane",
            "Swim.Host/Telemetry",
            "Swim.Partitioning/Jobs",
            "Swim.Partitioning/Workers",
            "Swim.Web/Presence",
            "Swim.Web/SignalR",
            "Swim.Yarp/Telemetry",
        ],
        ["System.Diagnostics.Stopwatch"] = ["Swim.Cli/Demo", "Swim.Cli/Terminal", "Swim.Host/Sockets"],
    };

    private static readonly string[] UsersOfAspNetCore =
    [
        "Swim.AspNetCore/.",
        "Swim.Caching.OutputCache/.",
        "Swim.Cli/Agent",
        "Swim.ServiceDiscovery/.",
        "Swim.Web/Checks",
        "Swim.Web/DataProtection",
        "Swim.Web/Presence",
        "Swim.Web/RateLimiting",
        "Swim.Web/SignalR",
        "Swim.Yarp/Affinity",
        "Swim.Yarp/Arrival",
        "Swim.Yarp/Hosting",
        "Swim.Yarp/Owners",
        "Swim.Yarp/Requests",
        "Swim.Yarp/Sending",
        "Swim.Yarp/SignalR",
        "Swim.Yarp/Telemetry",
        "Swim.Yarp/Tickets",
    ];

    // The same for frameworks and libraries.
    private static readonly Dictionary<string, string[]> FrameworksUsedBy = new()
    {
        ["Microsoft.Extensions.Configuration"] =
        [
            "Swim.Aspire.Hosting/.",
            "Swim.Aspire/.",
            "Swim.Host/Hosting",
            "Swim.ServiceDiscovery/.",
            "Swim.Web/DataProtection",
        ],
        ["Microsoft.Extensions.Diagnostics"] =
        [
            "Swim.Aspire/.",
            "Swim.Host/Hosting",
            "Swim.Partitioning/Hosting",
            "Swim.ServiceDiscovery/.",
        ],
        ["Microsoft.Extensions.Hosting"] =
        [
            "Swim.AspNetCore/.",
            "Swim.Aspire.Hosting/.",
            "Swim.Aspire/.",
            "Swim.Caching/Hosting",
            "Swim.Cli/Agent",
            "Swim.Host/Hosting",
            "Swim.Partitioning/Hosting",
            "Swim.Web/Checks",
            "Swim.Web/DataProtection",
            "Swim.Web/Presence",
            "Swim.Web/SignalR",
            "Swim.Yarp/Affinity",
            "Swim.Yarp/Hosting",
            "Swim.Yarp/Sending",
            "Swim.Yarp/SignalR",
            "Swim.Yarp/Tickets",
        ],
        ["Microsoft.Extensions.Options"] =
        [
            "Swim.Caching.OutputCache/.",
            "Swim.Caching/Caches",
            "Swim.Caching/Hosting",
            "Swim.Host/Hosting",
            "Swim.Partitioning/Hosting",
            "Swim.ServiceDiscovery/.",
            "Swim.Web/Checks",
            "Swim.Web/DataProtection",
            "Swim.Web/Presence",
            "Swim.Web/SignalR",
            "Swim.Yarp/Affinity",
            "Swim.Yarp/Arrival",
            "Swim.Yarp/Hosting",
            "Swim.Yarp/Options",
            "Swim.Yarp/Owners",
            "Swim.Yarp/Sending",
            "Swim.Yarp/Tickets",
        ],
        ["Microsoft.AspNetCore"] = UsersOfAspNetCore,
        ["ScottPlot"] = ["Swim.Cli/Simulate"],
        ["Spectre.Console"] = ["Swim.Cli/Demo", "Swim.Cli/Terminal", "Swim.Cli/Top"],
    };

    private static Dictionary<string, string[]> UsedBy =>
        SystemUsedBy.Concat(FrameworksUsedBy).ToDictionary();

    public static TheoryData<string> Outside => [.. UsedBy.Keys];

    [Theory]
    [MemberData(nameof(Outside))]
    public void The_rooms_of_the_table_use_this_and_no_others(string outside) =>
        Assert.Equal(UsedBy[outside], UsersOf(outside).Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("System.Threading.Thread")]
    [InlineData("System.Threading.ITimer")]
    [InlineData("System.Threading.CancellationTokenSource")]
    [InlineData("System.Threading.Channels")]
    [InlineData("System.Runtime.CompilerServices.IAsyncStateMachine")]
    public void The_hosted_member_and_its_features_wait_for_nothing(string outside) =>
        Offenders.AssertNone(
            UsersOf(outside)
                .Where(room =>
                    room.Split('/')
                        is [
                            "Swim.Host",
                            not (
                                "Scheduling"
                                or "Threading"
                                or "Sockets"
                                or "Extending"
                                or "Node"
                                or "Pages"
                                or "Hosting"
                            ),
                        ]
                )
        );

    /// <summary>Any other way would lose the owner, the mode or the links of a file, or leave half of it on a full disk.</summary>
    [Fact]
    public void A_running_member_replaces_its_files_in_one_place() =>
        Assert.Equal(
            ["RecordingFiles.cs", "TextFile.cs"],
            from file in RepositoryTexts.All.Order(StringComparer.Ordinal)
            where
                Regex.IsMatch(
                    file,
                    @"^(extensions/|tools/)?Swim\.(AspNetCore|Caching|Host|Partitioning|ServiceDiscovery|Cli/src/Agent)/"
                )
            where
                Regex.IsMatch(
                    RepositoryFiles.Read(file),
                    @"\bFile\.(Move|Replace|Write|Create|Append|OpenWrite)|FileAccess\.Write"
                )
            select Path.GetFileName(file)
        );

    private static IEnumerable<string> UsersOf(string outside) =>
        (
            from project in Project.Production
            let rooms = new Rooms(project)
            from use in TypeUses.In(project.Assembly)
            let name = use.Used.FullName!.Split('`')[0]
            where name == outside || name.StartsWith($"{outside}.", StringComparison.Ordinal)
            let room = rooms.Of(use.User)
            where room is not null
            select $"{project.Name}/{room}"
        ).Distinct();
}
