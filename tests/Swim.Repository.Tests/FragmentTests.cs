namespace Swim.Repository.Tests;

/// <summary>
/// A block that is marked <c>cs</c> is a part of a program. It compiles in a web project with the package Swim.Web, so it shows each
/// further <c>using</c> that a reader needs.
/// </summary>
[Trait("Tier", "Long")]
public sealed partial class FragmentTests
{
    // These names belong to the rest of the reader's program. The variables are fields, so that a fragment can declare a variable of the same name.
    private const string RestOfProgram = """
        global using static RestOfProgram;

        static class RestOfProgram
        {
            public static WebApplicationBuilder builder = null!;
            public static WebApplication app = null!;
            public static Swim.Host.ISwimBuilder swim = null!;
            public static Swim.Partitioning.ClusterJobOptions job = null!;
            public static Microsoft.AspNetCore.RateLimiting.RateLimiterOptions limits = null!;
            public static StackExchange.Redis.IConnectionMultiplexer redis = null!;
            public static string connectionString = "";
            public static Swim.ICodec<Server> codec = null!;
        }

        sealed record Server(string Name, uint Generation) : Swim.IIdentity<Server>
        {
            public bool HasSameAddress(Server other) => throw null!;
            public int GetAddressHashCode() => throw null!;
            public bool WinsAddressConflict(Server other) => throw null!;
            public bool TryRenew(out Server renewed) => throw null!;
        }
        """;

    // A fragment may declare a function that only the rest of the program calls.
    private const string AllowUnusedFunctions = "#pragma warning disable CS8321\n";

    private static readonly string Samples = string.Concat(
        RepositoryFiles.Files("samples", ".cs").Select(file => RepositoryFiles.Read(file))
    );

    // The fragments to compile. A fragment that is part of a sample is left out, because it is built with that sample.
    public static TheoryData<string, int> Fragments =>
        [
            .. from page in RepositoryFiles.Files(".", ".md")
            from block in Fragment().Matches(RepositoryFiles.Read(page)).Index()
            where !Samples.Contains(block.Item.Groups["code"].Value, StringComparison.Ordinal)
            select (page, block.Index + 1),
        ];

    [Theory]
    [MemberData(nameof(Fragments))]
    public void A_fragment_compiles(string page, int number)
    {
        var code = Fragment().Matches(RepositoryFiles.Read(page))[number - 1].Groups["code"].Value;
        SnippetCompiler.Compile(
            AllowUnusedFunctions + code,
            isService: true,
            hasWebPackage: true,
            RestOfProgram,
            page == "docs/locks.md" ? RepositoryFiles.Read("samples", "DatabaseLock", "DatabaseLock.cs") : ""
        );
    }

    // Swim.Guides builds the fragments that an instruction puts into a file.
    [GeneratedRegex(
        @"(?<!<!-- test: (save as|insert into) [^\n]*\n\n)```cs\n(?<code>.*?)```",
        RegexOptions.Singleline
    )]
    private static partial Regex Fragment();
}
