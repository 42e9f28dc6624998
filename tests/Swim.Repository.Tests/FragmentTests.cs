namespace Swim.Repository.Tests;

/// <summary>
/// A block that is marked <c>cs</c> is a part of a program. It compiles in a web project with the package Swim.Web, so it shows each
/// further <c>using</c> that a reader needs.
/// </summary>
[Trait("Tier", "Long")]
public sealed partial class FragmentTests
{
    // These variables belong to the rest of the reader's program. They are fields, so that a fragment can declare a variable of the same name.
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
        }
        """;

    // A fragment may declare a function that only the rest of the program calls.
    private const string AllowUnusedFunctions = "#pragma warning disable CS8321\n";

    // SampleTests compares the fragments on embedding with their samples, which are built.
    public static TheoryData<string, int> Fragments =>
        [
            .. from page in RepositoryFiles.Files(".", ".md")
            where page != "docs/embedding.md"
            from block in Fragment().Matches(RepositoryFiles.Read(page)).Index()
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
            RestOfProgram
        );
    }

    // Swim.Guides builds the fragments that an instruction puts into a file.
    [GeneratedRegex(
        @"(?<!<!-- test: (save as|insert into) [^\n]*\n\n)```cs\n(?<code>.*?)```",
        RegexOptions.Singleline
    )]
    private static partial Regex Fragment();
}
