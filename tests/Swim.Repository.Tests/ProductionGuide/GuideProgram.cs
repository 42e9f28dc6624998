namespace Swim.Repository.Tests.ProductionGuide;

/// <summary>The program of the production guide with its one-off command, put together from the page's text as the page says.</summary>
internal static partial class GuideProgram
{
    /// <summary>The variable that turns on the page's step for Kubernetes, which keeps the keys of logins in the database.</summary>
    public static readonly (string, string) KeysInDatabase = ("KeysInDatabase", "true");

    private const string Name = "ProductionGuide";

    // What an application adds to the page's program, and its integration tests.
    private const string Application = """
        using Microsoft.AspNetCore.DataProtection;
        using Microsoft.AspNetCore.Mvc.Testing;
        using Microsoft.Extensions.Caching.Hybrid;
        using Microsoft.Extensions.Diagnostics.HealthChecks;

        static class Application
        {
            public static void Add(IServiceCollection services) =>
                services.AddHealthChecks().AddCheck("database", () => HealthCheckResult.Unhealthy());

            public static void Map(WebApplication app)
            {
                app.MapGet("/protect/{text}", (string text, IDataProtectionProvider keys) => keys.CreateProtector("orders").Protect(text));
                app.MapGet("/unprotect/{text}", (string text, IDataProtectionProvider keys) => keys.CreateProtector("orders").Unprotect(text));
                app.MapGet("/peers", async (ISwimCluster cluster, HybridCache cache) =>
                {
                    await cache.RemoveAsync("price");
                    return cluster.Members.Count;
                });
            }

            public static async Task TestAsync()
            {
                await using WebApplicationFactory<Program> first = new(), second = new();
                var clients = await Task.WhenAll(Task.Run(() => first.CreateClient()), Task.Run(() => second.CreateClient()));
                await Task.WhenAll(clients.Select(client => client.GetStringAsync("/protect/login")));
                var peers = await Task.WhenAll(clients.Select(client => client.GetStringAsync("/peers")));
                Console.WriteLine($"The test hosts have {peers[0]} and {peers[1]} peers.");
            }
        }
        """;

    private static readonly Lazy<string> Compiled = new(Compile);

    /// <summary>The compiled program, beside the libraries of the suite.</summary>
    public static string Path => Compiled.Value;

    /// <summary>The only code block of the page that contains a text.</summary>
    public static string Block(string text) =>
        CodeBlock()
            .Matches(RepositoryFiles.Read("docs/production.md"))
            .Select(block => block.Groups["code"].Value)
            .Single(code => code.Contains(text, StringComparison.Ordinal));

    private static string Compile()
    {
        var keys = Block("class LoginKeys").Split("\nclass ");

        // A test can use no fixed port, and need not wait long for a join that must fail.
        var command = Block("if (args is")
            .Swap("\":7947\"", "\"127.0.0.1:0\"")
            .Swap("FromSeconds(30)", "FromSeconds(command.Configuration.GetValue(\"JoinSeconds\", 30))")
            .Swap("// The command's work begins here.", "Console.WriteLine(\"The work begins.\");");
        var code =
            Block("class Report")
                // A job that waited for other instances in Development would miss the test's deadline.
                .Swap(
                    "job => job.Schedule = \"5s\"",
                    "job => { job.Schedule = \"5s\"; if (builder.Environment.IsDevelopment()) job.SettleTime = TimeSpan.FromHours(1); }"
                )
                .InsertBefore(
                    "builder.Services.AddSwim()",
                    $"if (builder.Configuration[\"KeysInDatabase\"] is not null) {{\n{keys[0]}}}"
                )
                .InsertBefore("var builder =", command)
                .InsertBefore(
                    "var builder =",
                    "if (args is [\"test\"]) { await Application.TestAsync(); return; }"
                )
                .InsertBefore("var app =", "Application.Add(builder.Services);")
                .InsertBefore("app.Run();", "Application.Map(app);") + $"class {keys[1]}";
        var usings = string.Concat(Using().Matches(code).Select(line => line.Value).Distinct());

        // WebApplicationFactory requires a file of dependencies with the name of the program.
        var program = System.IO.Path.Combine(AppContext.BaseDirectory, Name);
        var suite = System.IO.Path.ChangeExtension(typeof(GuideProgram).Assembly.Location, null);
        File.Copy($"{suite}.deps.json", $"{program}.deps.json", overwrite: true);
        File.Copy($"{suite}.runtimeconfig.json", $"{program}.runtimeconfig.json", overwrite: true);
        File.WriteAllBytes(
            $"{program}.dll",
            SnippetCompiler.CompileAs(Name, usings + Using().Replace(code, ""), true, true, Application)
        );
        return $"{program}.dll";
    }

    private static string InsertBefore(this string code, string before, string lines) =>
        code.Swap(before, $"{lines}\n{before}");

    private static string Swap(this string code, string text, string replacement)
    {
        Assert.True(code.Split(text).Length == 2, $"The page's code must have '{text}' once:\n{code}");
        return code.Replace(text, replacement, StringComparison.Ordinal);
    }

    [GeneratedRegex(@"```\w+\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"(?m)^using [\w.]+;\n")]
    private static partial Regex Using();
}
