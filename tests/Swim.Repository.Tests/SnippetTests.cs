using System.Diagnostics;

namespace Swim.Repository.Tests;

/// <summary>
/// Each block of C# on a page is a whole <c>Program.cs</c> of a new project. It compiles without a warning, and runs: it prints the
/// block of text that follows it, or else it starts its host, or prints something. A page that names the package Swim.Web, or uses the
/// project of getting started, also gets that package's implicit usings.
/// </summary>
[Trait("Tier", "Long")]
public sealed partial class SnippetTests
{
    private static readonly string Own = typeof(SnippetTests).Assembly.Location;

    // An AppHost needs further packages. Those of the pages are a sample, which Swim.Aspire.Tests starts.
    public static TheoryData<string, int> Snippets =>
        [
            .. from page in RepositoryFiles.Files(".", ".md")
            from block in Block().Matches(RepositoryFiles.Read(page)).Index()
            where
                block.Item.Groups["code"].Value
                != RepositoryFiles.Read("samples", "AspireCluster", "Program.cs")
            select (page, block.Index + 1),
        ];

    [Theory]
    [MemberData(nameof(Snippets))]
    public async Task A_snippet_runs_as_it_is_pasted(string page, int number)
    {
        var block = Block().Matches(RepositoryFiles.Read(page))[number - 1];
        var code = block.Groups["code"].Value;
        var isService = code.Contains("WebApplication.", StringComparison.Ordinal);

        // Beside the libraries, where the runtime looks for them.
        var program = Path.Combine(AppContext.BaseDirectory, "Snippet.dll");
        var hasWebPackage = UsesWebPackage().IsMatch(RepositoryFiles.Read(page));
        File.WriteAllBytes(program, SnippetCompiler.Compile(code, isService, hasWebPackage));
        await RunAsync(
            program,
            block.Groups["output"] is { Success: true } output ? output.Value
                : isService ? "Application started"
                : "\n"
        );
    }

    [Fact]
    public void A_program_with_its_own_usings_still_compiles_with_the_web_package() =>
        CompileWithWebPackage(RepositoryFiles.Read("samples", "NightlyJob", "Program.cs"));

    [Fact]
    public void The_web_package_makes_no_type_of_an_application_ambiguous() =>
        CompileWithWebPackage(
            """
            using Own;

            WebApplication.CreateBuilder().Services.AddSwim().AddClusterCache();
            Console.WriteLine($"{typeof(IMessageHandler)} {typeof(QueryHandler)} {typeof(JobSchedule)}");

            namespace Own
            {
                interface IMessageHandler;
                class QueryHandler;
                class JobSchedule;
            }
            """
        );

    private static void CompileWithWebPackage(string code) =>
        SnippetCompiler.Compile(code, isService: true, hasWebPackage: true);

    private static async Task RunAsync(string program, string expected)
    {
        using var folder = new Folder();
        var start = new ProcessStartInfo(
            "dotnet",
            ["exec", "--runtimeconfig", Path.ChangeExtension(Own, "runtimeconfig.json"), program]
        )
        {
            WorkingDirectory = folder["."],
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                // As with `dotnet run` in a new project.
                ["DOTNET_ENVIRONMENT"] = "Development",
                ["Urls"] = "http://127.0.0.1:0",
                ["Swim__Bind"] = "127.0.0.1:0",
                // A database that is down: the folder has no socket.
                ["ConnectionStrings__Shop"] = $"Host={folder["."]}",
                // As in a new project. Windows needs that for the ids of time zones.
                ["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "false",
            },
        };
        using var process = Process.Start(start)!;

        try
        {
            for (var printed = ""; !printed.Contains(expected, StringComparison.Ordinal); )
            {
                var line = await process
                    .StandardOutput.ReadLineAsync(Deadline.Token)
                    .AsTask()
                    .Within($"{expected} after {printed}");
                Assert.True(
                    line is not null,
                    line ?? printed + await process.StandardError.ReadToEndAsync(Deadline.Token)
                );
                printed += $"{line}\n";
            }
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(Deadline.Token);
        }
    }

    [GeneratedRegex(@"Swim\.Web|getting-started\.md#1-create-a-service|#following-the-other-guides")]
    private static partial Regex UsesWebPackage();

    [GeneratedRegex(@"```csharp\n(?<code>.*?)```(\s*```text\n(?<output>.*?)```)?", RegexOptions.Singleline)]
    private static partial Regex Block();
}
