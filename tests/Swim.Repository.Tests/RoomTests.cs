namespace Swim.Repository.Tests;

/// <summary>The folders of a project are rooms, and tables say which room may use which.</summary>
public sealed class RoomTests
{
    // The checks use no rule: they judge what a step did by its result.
    private static readonly Dictionary<string, string[]> Core = new()
    {
        ["Collections"] = [],
        ["Model"] = ["Collections"],
        ["Rules"] = ["Collections", "Model"],
        ["Explaining"] = ["Model", "Rules"],
        ["Driving"] = ["Collections", "Explaining", "Model", "Rules"],
        ["Checks"] = ["Collections", "Model"],
        ["Leases"] = [],
    };

    private static readonly Dictionary<string, string[]> CSharp = new()
    {
        ["Identity"] = [],
        ["Text"] = [],
        ["Codec"] = ["Identity"],
        ["Broadcasts"] = [],
        ["Instance"] = ["Broadcasts", "Codec", "Identity.StateMark"],
        ["Checking"] = ["Broadcasts", "Codec", "Identity", "Instance"],
        ["Recording"] = ["Codec"],
    };

    private static readonly string[] BelowFeatures = ["Member", "Options", "Telemetry", "Wire"];

    private static readonly string[] BelowNode =
    [
        .. BelowFeatures,
        "Cluster",
        "Diagnosis",
        "Extending",
        "Handover",
        "Identity",
        "Joining",
        "Keys",
        "Messaging",
        "Recording",
        "Remembering",
        "Removing",
        "Scheduling",
        "Sharing",
        "Signing",
        "Sockets",
        "Threading",
    ];

    // Layers, from the bottom. A feature uses the member and no other feature; Sockets carries out their errands.
    private static readonly Dictionary<string, string[]> Host = new()
    {
        ["Options"] = [],
        ["Telemetry"] = ["Options.SeedAddress"],
        ["Wire"] = ["Options", "Telemetry.StreamRefusal"],
        ["Member"] = ["Options", "Telemetry", "Wire"],
        ["Diagnosis"] = BelowFeatures,
        ["Identity"] = BelowFeatures,
        ["Handover"] = BelowFeatures,
        ["Joining"] = BelowFeatures,
        ["Keys"] = BelowFeatures,
        ["Messaging"] = BelowFeatures,
        ["Recording"] = ["Member", "Options", "Telemetry"],
        ["Remembering"] = BelowFeatures,
        ["Removing"] = BelowFeatures,
        ["Sharing"] = BelowFeatures,
        ["Signing"] = ["Member", "Options", "Wire"],
        ["Scheduling"] = ["Member"],
        ["Threading"] = ["Options.PrintableText", "Scheduling", "Telemetry"],
        ["Sockets"] =
        [
            .. BelowFeatures,
            "Identity",
            "Keys",
            "Messaging",
            "Remembering",
            "Scheduling",
            "Sharing",
            "Threading",
        ],
        ["Cluster"] = [.. BelowFeatures, "Diagnosis", "Keys", "Sharing"],
        ["Extending"] =
        [
            "Cluster",
            "Member",
            "Messaging",
            "Options",
            "Scheduling",
            "Sharing",
            "Sockets.TestTraffic",
            "Telemetry",
            "Threading.LockOrder",
            "Threading.LockRank",
            "Threading.PriorityLock",
            "Wire",
        ],
        ["Witness"] = [.. BelowFeatures, "Extending"],
        ["Node"] = BelowNode,
        ["Pages"] = ["Cluster", "Messaging", "Node", "Options", "Telemetry", "Threading.Pool", "Wire"],
        ["Hosting"] =
        [
            "Cluster",
            "Diagnosis",
            "Extending",
            "Joining",
            "Keys",
            "Member",
            "Messaging",
            "Node",
            "Options",
            "Pages",
            "Sharing",
            "Sockets",
            "Telemetry",
            "Threading",
            "Wire",
            "Witness",
        ],
    };

    // Who owns a key is computed without any cluster.
    private static readonly Dictionary<string, string[]> Partitioning = new()
    {
        ["Placement"] = [],
        ["Members"] = [],
        ["Ownership"] = ["Members", "Placement"],
        ["Leases"] = ["Members"],
        ["Jobs"] = ["Leases", "Members"],
        ["Workers"] = ["Members", "Jobs", "Leases", "Placement"],
        ["Hosting"] = ["Jobs", "Ownership", "Workers"],
    };

    // Owners and Affinity choose where a request is to run, and neither uses the other.
    private static readonly Dictionary<string, string[]> Yarp = new()
    {
        ["Options"] = [],
        ["Tickets"] = ["Options"],
        ["Requests"] = ["Options", "Tickets"],
        ["Telemetry"] = ["Requests"],
        ["Sending"] = ["Options", "Requests", "Telemetry", "Tickets"],
        ["Owners"] = ["Options", "Requests", "Sending", "Telemetry"],
        ["Affinity"] = ["Options", "Requests", "Sending"],
        ["Arrival"] = ["Affinity", "Options", "Requests", "Sending", "Telemetry", "Tickets"],
        ["SignalR"] = [],
        ["Hosting"] =
        [
            "Affinity",
            "Arrival",
            "Options",
            "Owners",
            "Sending",
            "SignalR",
            "Telemetry",
            "Tickets",
        ],
    };

    private static readonly Dictionary<string, string[]> Simulation = new()
    {
        ["Network"] = [],
        ["Scenario"] = ["Network"],
        ["World"] = ["Network", "Scenario"],
        ["Checking"] = ["Network", "Scenario", "World"],
        ["Measuring"] = ["Checking", "Scenario", "World"],
        ["Experiments"] = ["Checking", "Measuring", "Network", "Scenario", "World"],
    };

    // No command uses another, but for top and why, which ask agents; why takes the steps of recordings again, too.
    private static readonly Dictionary<string, string[]> Cli = new()
    {
        ["Terminal"] = [],
        ["CommandLine"] = ["Terminal"],
        ["Events"] = [],
        ["Demo"] = ["CommandLine", "Events", "Terminal"],
        ["Agent"] = ["CommandLine", "Events", "Terminal"],
        ["Members"] = ["CommandLine", "Terminal"],
        ["Pages"] = ["CommandLine", "Members", "Terminal"],
        ["Top"] = ["CommandLine", "Members", "Terminal"],
        ["Simulate"] = ["CommandLine", "Terminal"],
        ["Replay"] = ["CommandLine", "Terminal"],
        ["Why"] = ["CommandLine", "Members", "Replay", "Terminal"],
        ["Completion"] = ["CommandLine"],
        ["Help"] = ["CommandLine"],
        ["."] =
        [
            "Agent",
            "CommandLine",
            "Completion",
            "Demo",
            "Help",
            "Members",
            "Pages",
            "Replay",
            "Simulate",
            "Terminal",
            "Top",
            "Why",
        ],
    };

    private static readonly Dictionary<string, Dictionary<string, string[]>> Tables = new()
    {
        ["Swim.AspNetCore"] = new() { ["."] = [] },
        ["Swim.Aspire"] = new() { ["."] = [] },
        ["Swim.Aspire.Hosting"] = new() { ["."] = [] },
        ["Swim.CSharp"] = CSharp,
        ["Swim.Caching"] = new()
        {
            ["Backplane"] = [],
            ["Caches"] = ["Backplane"],
            ["Invalidation"] = ["Backplane"],
            ["Hosting"] = ["Backplane", "Caches", "Invalidation"],
        },
        ["Swim.Caching.FusionCache"] = new() { ["."] = [] },
        ["Swim.Caching.OutputCache"] = new() { ["."] = [] },
        ["Swim.Cli"] = Cli,
        ["Swim.Core"] = Core,
        ["Swim.Foca"] = new() { ["."] = [] },
        ["Swim.Host"] = Host,
        ["Swim.Partitioning"] = Partitioning,
        ["Swim.ServiceDiscovery"] = new() { ["."] = [] },
        ["Swim.Simulation"] = Simulation,
        ["Swim.Web"] = new()
        {
            ["DataProtection"] = [],
            ["RateLimiting"] = [],
            ["SignalR"] = [],
            ["Presence"] = ["SignalR"],
            ["Checks"] = ["Presence", "RateLimiting"],
        },
        ["Swim.Yarp"] = Yarp,
    };

    // Which rooms of the core the other assemblies use.
    private static readonly Dictionary<string, string[]> MayUseOfCore = new()
    {
        ["Swim.AspNetCore"] = ["Explaining", "Model"],
        ["Swim.CSharp"] = ["Checks", "Collections", "Driving", "Explaining", "Model", "Rules"],
        ["Swim.Caching"] = ["Model"],
        ["Swim.Cli"] = ["Checks", "Collections", "Driving", "Explaining", "Model"],
        ["Swim.Foca"] = ["Model"],
        ["Swim.Host"] = ["Driving", "Explaining", "Model"],
        ["Swim.Partitioning"] = ["Leases", "Model"],
        ["Swim.ServiceDiscovery"] = ["Model"],
        ["Swim.Simulation"] = ["Checks", "Collections", "Driving", "Model", "Rules"],
    };

    public static TheoryData<string> Projects => [.. Tables.Keys];

    public static TheoryData<string> UsersOfCore => [.. MayUseOfCore.Keys];

    [Fact]
    public void Every_project_of_production_has_a_table() =>
        Assert.Equal(Project.Production.Select(project => project.Name), Tables.Keys);

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_room_uses_only_rooms_before_it_in_the_table_so_there_is_no_circle(string name) =>
        Offenders.AssertNone(
            Tables[name]
                .SelectMany(
                    (room, at) =>
                        room.Value.Select(used => used.Split('.')[0]).Except(Tables[name].Keys.Take(at))
                )
        );

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_room_uses_the_rooms_of_its_project_that_the_table_allows_and_no_others(string name) =>
        Offenders.AssertNone(new RoomTable(Of(name), Tables[name]).Offences());

    [Theory]
    [MemberData(nameof(UsersOfCore))]
    public void An_assembly_uses_the_rooms_of_the_core_that_the_table_allows_and_no_others(string name)
    {
        var core = Of("Swim.Core");
        var rooms = new Rooms(core);
        var used =
            from use in TypeUses.In(Of(name).Assembly)
            where use.Used.Assembly == core.Assembly
            select rooms.Of(use.Used);

        Assert.Equal(MayUseOfCore[name], used.Distinct().Order(StringComparer.Ordinal));
    }

    /// <summary>Readers begin at the top of the project file, and find one room after the other.</summary>
    [Theory]
    [InlineData("Swim.Core")]
    [InlineData("Swim.Simulation")]
    [InlineData("Swim.Cli")]
    public void The_rooms_of_a_project_in_fsharp_are_compiled_in_the_order_of_the_table(string name)
    {
        var rooms = Of(name).Compiled.Select(file => file.Split('/') is [_, var room, _, ..] ? room : ".");
        var runs = rooms.Aggregate(new List<string>(), (runs, room) =>
        {
            if (runs.LastOrDefault() != room)
            {
                runs.Add(room);
            }

            return runs;
        });

        Assert.Equal(Tables[name].Keys, runs);
    }

    [Fact]
    public void The_check_of_rooms_sees_what_the_table_does_not_allow()
    {
        var table = new Dictionary<string, string[]>(CSharp)
        {
            ["Instance"] = ["Broadcasts", "Codec.ICodec", "Identity.StateMark"],
        };
        var offences = new RoomTable(Of("Swim.CSharp"), table).Offences().ToList();
        Assert.Contains("Swim.SwimInstance`1 uses Swim.WireProtocol`1", offences);
        Assert.Contains("Swim.SwimInstance`1 uses Swim.IdentityOperations`1", offences);
        Assert.DoesNotContain("Swim.SwimInstance`1 uses Swim.ICodec`1", offences);
    }

    [Fact]
    public void The_check_of_rooms_sees_what_the_table_allows_without_need()
    {
        var table = new Dictionary<string, string[]>(CSharp) { ["Codec"] = ["Identity", "Recording"] };

        Assert.Equal(
            ["Swim.CSharp: Codec does not use Recording, so the table should not allow it"],
            new RoomTable(Of("Swim.CSharp"), table).Offences()
        );
    }

    private static Project Of(string name) => Project.Production.Single(project => project.Name == name);
}
