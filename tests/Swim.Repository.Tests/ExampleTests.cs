using System.Collections;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.Extensions.Caching.Memory;

namespace Swim.Repository.Tests;

/// <summary>What users copy from the manual and the samples survives a bad item and a long run.</summary>
public sealed partial class ExampleTests
{
    [Fact]
    public void Each_loop_of_a_background_service_catches_every_exception()
    {
        var inPages =
            from page in RepositoryFiles.Files(".", ".md")
            from block in Block().Matches(RepositoryFiles.Read(page))
            select (File: page, Code: block.Groups["code"].Value);
        var inSamples =
            from file in RepositoryFiles.Files("samples", ".cs")
            select (File: file, Code: RepositoryFiles.Read(file));
        var loops = (
            from example in inPages.Concat(inSamples)
            where example.Code.Contains("BackgroundService", StringComparison.Ordinal)
            from loop in LoopsOfServices(example.Code)
            select (example.File, Loop: loop)
        ).ToList();

        Assert.NotEmpty(loops);
        Offenders.AssertNone(
            from found in loops
            where !found.Loop.DescendantNodes().OfType<CatchClauseSyntax>().Any(CatchesEverything)
            select found.File
        );
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_own_cache_of_the_guide_forgets_evicted_keys_and_failed_loads()
    {
        var code = Block().Match(RepositoryFiles.Read("docs", "own-cache.md")).Groups["code"].Value;
        var type = Assembly
            .Load(SnippetCompiler.Compile(code, isService: true, hasWebPackage: true))
            .GetType("Catalog")!;
        using var memory = new MemoryCache(new MemoryCacheOptions { SizeLimit = 100 });
        var catalog = Activator.CreateInstance(type, memory, null);
        var get = type.GetMethod("Get")!
            .MakeGenericMethod(typeof(int))
            .CreateDelegate<Func<string, Func<int>, int>>(catalog);
        var tokens = type.GetFields(BindingFlags.NonPublic | BindingFlags.Instance)
            .Select(field => field.GetValue(catalog))
            .OfType<ICollection>()
            .Single();

        for (var key = 0; key < 1000; key++)
        {
            get($"{key}", () => 7);
        }

        Assert.Throws<FormatException>(() => get("bad", () => throw new FormatException()));
        await Deadline.UntilAsync(
            () => tokens.Count == memory.Count,
            () => $"{tokens.Count} tokens are kept"
        );
    }

    private static IEnumerable<StatementSyntax> LoopsOfServices(string code) =>
        from method in CSharpSyntaxTree
            .ParseText(code)
            .GetRoot()
            .DescendantNodes()
            .OfType<MethodDeclarationSyntax>()
        where method.Identifier.Text == "ExecuteAsync"
        from loop in method.DescendantNodes().OfType<StatementSyntax>()
        where
            loop
                is WhileStatementSyntax
                    or CommonForEachStatementSyntax
                    or ForStatementSyntax
                    or DoStatementSyntax
        select loop;

    private static bool CatchesEverything(CatchClauseSyntax clause) =>
        clause.Filter is null && clause.Declaration?.Type.ToString() is null or "Exception";

    [GeneratedRegex(@"```(cs|csharp)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();
}
