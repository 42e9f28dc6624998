using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.FSharp.Reflection;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Repository.Tests;

/// <summary>The lists in the manual have what the code has, and nothing else.</summary>
public sealed class ReferenceTableTests
{
    private const string Protocol = "spec/protocol.md";
    private const string Recordings = "spec/recording-format.md";

    // The sections of docs/logs.md, and the package whose entries each has. The last table names the packages itself.
    private static readonly (string Section, string Package)[] LogTables =
    [
        ("Membership", "`Swim.Host`"),
        ("Messages", "`Swim.Host`"),
        ("Caches", "`Swim.Caching`"),
        ("Jobs and workers", "`Swim.Partitioning`"),
        ("Logins", "`Swim.Web`"),
        ("SignalR", "`Swim.Web`"),
        ("Presence", "`Swim.Web`"),
        ("Rate limits", "`Swim.Web`"),
        ("Calls by name", "`Swim.ServiceDiscovery`"),
        ("Forwarding", "`Swim.Yarp`"),
        ("The dashboard and Aspire", ""),
    ];

    [Theory]
    [InlineData(Protocol, "event", typeof(Core.Event<int>))]
    [InlineData(Protocol, "effect", typeof(Core.Effect<int>))]
    [InlineData(Protocol, "timer", typeof(Core.Timer<int>))]
    [InlineData(Protocol, "kind", typeof(SwimEventKind))]
    [InlineData(Protocol, "cause", typeof(ChangeCause))]
    [InlineData(Protocol, "message", typeof(MessageKind))]
    [InlineData(Protocol, "field", typeof(SwimConfig))]
    [InlineData(Protocol, "parameter", typeof(SwimConfig))]
    [InlineData(Recordings, "event", typeof(Core.Event<int>))]
    [InlineData(Recordings, "effect", typeof(Core.Effect<int>))]
    [InlineData(Recordings, "timer", typeof(Core.Timer<int>))]
    [InlineData("docs/troubleshooting.md", "hint", typeof(SwimHintKind))]
    [InlineData("docs/settings.md", "setting", typeof(SwimOptions))]
    [InlineData("docs/messages.md", "option", typeof(MessagingOptions))]
    [InlineData("docs/witness.md", "option", typeof(DatabaseSeedOptions))]
    [InlineData("docs/caching.md", "option", typeof(Caching.ClusterCacheOptions))]
    [InlineData("docs/presence.md", "option", typeof(Web.SwimPresenceOptions))]
    [InlineData("docs/rate-limits.md", "option", typeof(Web.SwimRateLimitOptions))]
    [InlineData("docs/signalr.md", "option", typeof(Web.SwimSignalROptions))]
    [InlineData("docs/workers.md", "option", typeof(SwimKeyedWorkerOptions))]
    public void A_table_names_every_member_of_its_type(string page, string column, Type type) =>
        AssertSame(NamesOf(type), Rows(page, column).SelectMany(row => Find(@"`(\w+)[`(]", row[column])));

    [Fact]
    public void The_protocol_has_every_error_with_its_code() =>
        AssertSame(
            Enum.GetValues<SwimError>().Except([SwimError.None]).Select(error => $"`{error}` {error:D}"),
            Rows(Protocol, "error").Select(row => $"{row["error"]} {row["code"]}")
        );

    [Theory]
    [InlineData(nameof(SwimConfig.Lan))]
    [InlineData(nameof(SwimConfig.Wan))]
    [InlineData(nameof(SwimConfig.Local))]
    [InlineData(nameof(SwimConfig.Simple))]
    public void The_protocol_has_the_values_of_a_preset(string preset)
    {
        var config = typeof(SwimConfig).GetMethod(preset)!.Invoke(null, null);

        AssertSame(
            from name in NamesOf(typeof(SwimConfig))
            select $"{name} {Shown(typeof(SwimConfig).GetProperty(name)!.GetValue(config))}",
            from row in Rows(Protocol, "parameter")
            from name in Find(@"`(\w+)`", row["parameter"])
            select $"{name} {row[preset]}"
        );
    }

    [Fact]
    public void The_page_on_verification_has_every_invariant() =>
        AssertSame(
            Core.Checks.invariants<int>().Select(invariant => invariant.Name),
            Rows("spec/verification.md", "invariants").SelectMany(row => Find(@"`(\w+)`", row["invariants"]))
        );

    [Fact]
    public void The_page_on_the_model_has_every_module() =>
        AssertSame(
            from file in RepositoryFiles.Files("tla", ".tla")
            select Path.GetFileNameWithoutExtension(file),
            Rows("tla/README.md", "module").SelectMany(row => Find(@"`(\w+)`", row["module"]))
        );

    [Fact]
    public void Every_model_or_family_of_models_that_a_page_names_exists()
    {
        var files = Directory.GetFiles(RepositoryFiles.PathOf("tla/models"), "*.json");
        var models = string.Concat(files.Select(File.ReadAllText));

        Offenders.AssertNone(
            from page in RepositoryFiles.Files(".", ".md")
            from name in Find(@"\b(MC[A-Z]\w+)", RepositoryFiles.Read(page))
            where !models.Contains($"\"model\": \"{name}", StringComparison.Ordinal)
            select $"{page}: {name}"
        );
    }

    [Fact]
    public void The_wire_format_has_every_message_with_its_number() =>
        AssertSame(
            Enum.GetValues<MessageKind>().Select(kind => $"{kind} {kind:D}"),
            from row in Rows("spec/wire-format.md", "message")
            from pair in row["message"].Split(", ").Zip(row["kind"].Split(", "))
            select $"{pair.First} {pair.Second}"
        );

    [Fact]
    public void The_tables_of_log_entries_have_every_id_with_its_level() =>
        AssertSame(
            from project in Project.Production
            from type in project.Assembly.DefinedTypes
            from method in type.DeclaredMethods
            from entry in method.GetCustomAttributes<LoggerMessageAttribute>()
            select $"`{project.Assembly.GetName().Name}` {entry.EventId} {Hyphenated(entry.Level.ToString())}",
            from table in LogTables
            from row in RowsIn(RepositoryFiles.Section("docs/logs.md", table.Section), "id")
            from id in row["id"].Split(", ")
            select $"{row.GetValueOrDefault("package", table.Package)} {id} {row["level"]}"
        );

    /// <summary>The defaults of a row stand in the order of its settings. Words stand for a default that is not set.</summary>
    [Theory]
    [InlineData("docs/settings.md", "setting", typeof(SwimOptions))]
    [InlineData("docs/jobs.md", "option", typeof(ClusterJobOptions))]
    [InlineData("docs/messages.md", "option", typeof(MessagingOptions))]
    [InlineData("docs/witness.md", "option", typeof(DatabaseSeedOptions))]
    [InlineData("docs/caching.md", "option", typeof(Caching.ClusterCacheOptions))]
    [InlineData("docs/presence.md", "option", typeof(Web.SwimPresenceOptions))]
    [InlineData("docs/rate-limits.md", "option", typeof(Web.SwimRateLimitOptions))]
    [InlineData("docs/signalr.md", "option", typeof(Web.SwimSignalROptions))]
    [InlineData("docs/workers.md", "option", typeof(SwimKeyedWorkerOptions))]
    public void A_table_has_the_defaults_of_its_options(string page, string column, Type type) =>
        Offenders.AssertNone(
            from row in Rows(page, column)
            let defaults = from name in Find(@"`(\w+)`", row[column])
            let value = type.GetProperty(name)!.GetValue(Activator.CreateInstance(type))
            where value is string or ValueType or TimeZoneInfo
            select Typed(value)
            where
                !Regex.IsMatch(
                    row["default"],
                    string.Join(".*", defaults.Select(text => $@"\b{Regex.Escape(text)}\b"))
                )
            select $"{row[column]}: {string.Join(", ", defaults)}"
        );

    [Fact]
    public void The_help_on_why_has_every_cause() =>
        AssertSame(
            Enum.GetNames<SwimCause>().Except([nameof(SwimCause.None)]).Select(Hyphenated),
            Find(@"(?m)^    ([a-z-]+(?:, [a-z-]+)*)  ", RepositoryFiles.Read("docs/help/why.md"))
                .SelectMany(causes => causes.Split(", "))
        );

    [Fact]
    public void The_readme_of_the_tool_has_every_command() =>
        AssertSame(
            Cli.CommandLine.entries().Select(command => command.Name),
            Rows("tools/Swim.Cli/README.md", "command")
                .SelectMany(row => Find(@"`swim (\w+)", row["command"]))
        );

    [Fact]
    public void Every_option_that_a_page_gives_to_the_tool_exists() =>
        Offenders.AssertNone(
            from page in RepositoryFiles.Files(".", ".md")
            let text = RepositoryFiles.Read(page)
            from command in Cli.CommandLine.entries()
            from arguments in Find($@"\bswim {command.Name} ([^`|;\n]*)", text)
            from option in UnknownOptions(command, arguments)
            select $"{page}: swim {command.Name} {option}"
        );

    [Fact]
    public void Every_option_beside_a_setting_is_one_of_the_agent()
    {
        var agent = Cli.CommandLine.entries().Single(command => command.Name == "agent");
        Offenders.AssertNone(
            Rows("docs/settings.md", "setting").SelectMany(row => UnknownOptions(agent, row["`swim agent`"]))
        );
    }

    private static string Typed(object value) =>
        value switch
        {
            TimeSpan time when time == TimeSpan.MaxValue => "TimeSpan.MaxValue",
            TimeSpan time when time == Timeout.InfiniteTimeSpan => "none",
            TimeSpan { TotalSeconds: > 0 and < 1 } time => $"{Shown(time.TotalMilliseconds)}ms",
            TimeSpan { Seconds: 0 } time => $"{Shown(time.TotalMinutes)}m",
            TimeSpan time => $"{Shown(time.TotalSeconds)}s",
            TimeZoneInfo zone => zone.Id,
            bool isOn => isOn ? "true" : "false",
            _ => $"{value}",
        };

    private static string Shown(object? value) =>
        value switch
        {
            null => "off",
            bool isOn => isOn ? "yes" : "no",
            PeriodicSetting setting => $"{Shown(setting.Frequency)} x {setting.Members}",
            TimeSpan { TotalHours: >= 1 } time => $"{Shown(time.TotalHours)} h",
            TimeSpan { Milliseconds: 0 } time => $"{Shown(time.TotalSeconds)} s",
            TimeSpan time => $"{Shown(time.TotalMilliseconds)} ms",
            _ => FormattableString.Invariant($"{value:#,0.###}"),
        };

    private static IEnumerable<string> UnknownOptions(Cli.CommandEntry command, string text) =>
        Find("(--[a-z-]+)", text).Except(command.Options.Select(option => option.Name).Append("--help"));

    private static IEnumerable<string> NamesOf(Type type) =>
        type.IsEnum ? Enum.GetNames(type)
        : FSharpType.IsUnion(type, null) ? FSharpType.GetUnionCases(type, null).Select(one => one.Name)
        : type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => !property.PropertyType.IsSubclassOf(typeof(Delegate)))
            .Select(property => property.Name);

    /// <summary>The rows of the first table that has this column, each by the names of its columns.</summary>
    private static IEnumerable<Dictionary<string, string>> Rows(string page, string column) =>
        RowsIn(RepositoryFiles.Read(page), column);

    private static IEnumerable<Dictionary<string, string>> RowsIn(string markdown, string column)
    {
        var table = Find(@"(?m)((?:^\|.*\n)+)", markdown)
            .Select(text => text.TrimEnd().Split('\n').Select(Cells).ToList())
            .First(rows => rows[0].Contains(column));

        return table.Skip(2).Select(cells => table[0].Zip(cells).ToDictionary());
    }

    private static string[] Cells(string line) => line.Split('|', StringSplitOptions.TrimEntries)[1..^1];

    private static IEnumerable<string> Find(string pattern, string text) =>
        Regex.Matches(text, pattern).Select(match => match.Groups[1].Value);

    private static string Hyphenated(string name) => JsonNamingPolicy.KebabCaseLower.ConvertName(name);

    private static void AssertSame(IEnumerable<string> inCode, IEnumerable<string> onPage) =>
        Offenders.AssertNone([
            .. inCode.Except(onPage).Select(name => $"the page lacks {name}"),
            .. onPage.Except(inCode).Select(name => $"the code lacks {name}"),
        ]);
}
