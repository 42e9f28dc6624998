using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Swim.Repository.Tests.Support;

/// <summary>Compiles the code of a page as the <c>Program.cs</c> of a new project, with that project's implicit usings.</summary>
internal static class SnippetCompiler
{
    private const string ConsoleUsings =
        "System System.Collections.Generic System.IO System.Linq System.Net.Http System.Threading System.Threading.Tasks";

    private const string WebUsings =
        "Microsoft.AspNetCore.Builder Microsoft.AspNetCore.Http Microsoft.Extensions.Configuration "
        + "Microsoft.Extensions.DependencyInjection Microsoft.Extensions.Hosting Microsoft.Extensions.Logging";

    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator)
            .Where(file => file != typeof(SnippetCompiler).Assembly.Location)
            .Select(file => MetadataReference.CreateFromFile(file)),
    ];

    private static string GlobalUsings(string namespaces) =>
        string.Concat(namespaces.Split(' ').Select(name => $"global using {name};"));

    /// <summary>Returns the compiled program, and fails the test if there is a warning.</summary>
    public static byte[] Compile(
        string code,
        bool isService,
        bool hasWebPackage,
        params string[] furtherSources
    ) => CompileAs("Snippet", code, isService, hasWebPackage, furtherSources);

    /// <summary>Like <see cref="Compile"/>, for a program with another assembly name.</summary>
    public static byte[] CompileAs(
        string name,
        string code,
        bool isService,
        bool hasWebPackage,
        params string[] furtherSources
    )
    {
        var usings = GlobalUsings(isService ? $"{ConsoleUsings} {WebUsings}" : ConsoleUsings);
        string[] sources = [code, usings, hasWebPackage ? WebPackage.GlobalUsings : "", .. furtherSources];
        var options = new CSharpCompilationOptions(
            OutputKind.ConsoleApplication,
            nullableContextOptions: NullableContextOptions.Enable
        );
        var compilation = CSharpCompilation.Create(
            name,
            sources.Select(source => CSharpSyntaxTree.ParseText(source)),
            References,
            options
        );
        CSharpGeneratorDriver
            .Create(JsonGenerator())
            .RunGeneratorsAndUpdateCompilation(compilation, out var generated, out _);
        using var program = new MemoryStream();
        var result = generated.Emit(program);

        // The SDK too passes over libraries that were compiled for an earlier runtime.
        Offenders.AssertNone(
            result
                .Diagnostics.Where(found =>
                    found.Severity >= DiagnosticSeverity.Warning && found.Id is not ("CS1701" or "CS1702")
                )
                .Select(found => found.ToString())
        );
        return program.ToArray();
    }

    /// <summary>The SDK's generator for a JsonSerializerContext, which the project file copies beside the tests.</summary>
    private static IIncrementalGenerator JsonGenerator()
    {
        const string Name = "System.Text.Json.SourceGeneration";
        var assembly = Assembly.LoadFrom(Path.Combine(AppContext.BaseDirectory, $"{Name}.dll"));
        return (IIncrementalGenerator)assembly.CreateInstance($"{Name}.JsonSourceGenerator")!;
    }
}
