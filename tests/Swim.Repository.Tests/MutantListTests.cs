using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Swim.Repository.Tests;

/// <summary>
/// Checks that the files <c>mutants.txt</c> of the suites fit the sources. The mutation tests run late in CI, and these tests
/// report an outdated entry within seconds.
/// </summary>
public sealed class MutantListTests
{
    private static readonly string[] Lists =
    [
        .. RepositoryFiles
            .Files("tests", ".txt")
            .Where(path => Regex.IsMatch(path, @"\.Tests/(\w+/)?mutants\.txt$")),
    ];

    private static readonly string[] Libraries =
    [
        "Swim.Host",
        "Swim.Partitioning",
        "Swim.ServiceDiscovery",
        "Swim.AspNetCore",
        "Swim.Caching",
        "Swim.Caching.FusionCache",
        "Swim.Caching.OutputCache",
        "Swim.Web",
        "Swim.Yarp",
    ];

    /// <summary>Files that have logic and need no mutant, with the reason.</summary>
    private static readonly Dictionary<string, string> Exempt = new()
    {
        ["ContextOverload"] =
            "Its logic runs only on .NET 11, where .ci/net11 tests it, and the mutants are tried on .NET 10.",
    };

    /// <summary>A file has logic if it contains one of these branches or loops.</summary>
    private static readonly SyntaxKind[] Branches =
    [
        SyntaxKind.IfStatement,
        SyntaxKind.SwitchStatement,
        SyntaxKind.SwitchExpression,
        SyntaxKind.ConditionalExpression,
        SyntaxKind.LogicalAndExpression,
        SyntaxKind.LogicalOrExpression,
        SyntaxKind.CatchClause,
        SyntaxKind.ForStatement,
        SyntaxKind.ForEachStatement,
        SyntaxKind.WhileStatement,
        SyntaxKind.DoStatement,
    ];

    /// <summary>The text of each source by its name without the extension, which is how the list names files.</summary>
    private static readonly Dictionary<string, string> Sources = Libraries
        .Select(library => Project.Production.Single(project => project.Name == library))
        .SelectMany(project => RepositoryFiles.Files($"{project.Folder}/src", ".cs"))
        .Concat(RepositoryFiles.Files("Swim.Core/src/Leases", ".fs"))
        .ToDictionary(path => Path.GetFileNameWithoutExtension(path), Read);

    private static readonly List<Mutant> Mutants = ReadMutants(Lists);

    [Fact]
    public void Each_file_with_a_branch_or_a_loop_has_a_mutant() =>
        Offenders.AssertNone(
            from name in Sources.Keys.Except(Mutants.Select(mutant => mutant.File)).Except(Exempt.Keys)
            where !IsOfCore(name) && HasLogic(Sources[name])
            select $"{name}.cs has logic. Add a mutant to the mutants.txt beside a test that catches it."
        );

    [Fact]
    public void Each_exemption_is_needed() =>
        Offenders.AssertNone(
            from name in Exempt.Keys
            where !HasLogic(Sources.GetValueOrDefault(name, "")) || Mutants.Any(mutant => mutant.File == name)
            select $"{name}.cs needs no exemption."
        );

    [Fact]
    public void The_place_of_each_mutant_occurs_exactly_once() =>
        Offenders.AssertNone(
            from mutant in Mutants.Concat(ReadMutants(["tests/Swim.Mutants/traces.txt"]))
            let count = Sources.GetValueOrDefault(mutant.File, "").Split(mutant.Place).Length - 1
            where count != 1
            select $"{mutant.File}.cs has {count} places for '{mutant.Name}' of {mutant.List}: {mutant.Place}"
        );

    [Fact]
    public void The_tests_of_each_mutant_exist()
    {
        var suites = Mutants
            .Select(mutant => mutant.Library)
            .Distinct()
            .ToDictionary(library => library, TestsOf);

        Offenders.AssertNone(
            from mutant in Mutants
            from test in mutant.Tests
            where !suites.GetValueOrDefault(mutant.Library, []).Contains(test)
            select $"{mutant.Library}.Tests has no {test}, which {mutant.List} names for '{mutant.Name}'."
        );
    }

    [Fact]
    public void Each_mutant_of_the_list_is_read() =>
        Assert.Equal(
            Lists.Sum(list => Regex.Count(Read(list), "^    by ", RegexOptions.Multiline)),
            Mutants.Count
        );

    [Theory]
    [InlineData("record R(int A) { int B => A + 1; }", false)]
    [InlineData("/// <summary>True if it is, for all.</summary>\ninterface I { bool M(int? a); }", false)]
    [InlineData("class C { int M(bool a) => a ? 1 : 0; }", true)]
    [InlineData("class C { void M(int[] a) { foreach (var b in a) { } } }", true)]
    public void Logic_is_found_in_code_only(string source, bool hasLogic) =>
        Assert.Equal(hasLogic, HasLogic(source));

    /// <summary>
    /// Whether a name is that of an F# file of the core's leases. Those files are treated separately, because the C# parser cannot find their
    /// branches.
    /// </summary>
    private static bool IsOfCore(string name) =>
        RepositoryFiles.Files("Swim.Core/src/Leases", ".fs").Any(path => path.EndsWith($"/{name}.fs"));

    private static bool HasLogic(string source) =>
        CSharpSyntaxTree.ParseText(source).GetRoot().DescendantNodes().Any(node => Branches.Any(node.IsKind));

    /// <summary>Returns the names of the test classes of a library, and of their methods in the form CLASS.METHOD.</summary>
    private static HashSet<string> TestsOf(string library)
    {
        var names = new HashSet<string>();

        foreach (var path in RepositoryFiles.Files($"tests/{library}.Tests", ".cs"))
        {
            var source = Read(path);
            var type = Regex.Match(source, @"^public .*?class (\w+)", RegexOptions.Multiline).Groups[1].Value;
            var methods = Regex.Matches(source, @"public (?:void|Task|async Task) (\w+)\(");
            names.Add(type);
            names.UnionWith(methods.Select(method => $"{type}.{method.Groups[1]}"));
        }

        return names;
    }

    private static List<Mutant> ReadMutants(string[] lists)
    {
        const string Entry =
            @"^(?<tests>\S+) (?<file>\S+): (?<name>.+)\n    in (?<before>.*)«(?<part>.+)»(?<after>.*)\n    by ";

        return
        [
            .. from list in lists
            from match in Regex.Matches(Read(list), Entry, RegexOptions.Multiline)
            let groups = match.Groups
            select new Mutant(
                list,
                list.Split('/')[1][..^".Tests".Length],
                groups["tests"].Value.Split(','),
                groups["file"].Value,
                groups["name"].Value,
                $"{groups["before"]}{groups["part"]}{groups["after"]}".Replace(@"\n", "\n")
            ),
        ];
    }

    private static string Read(string path) => RepositoryFiles.Read(path).ReplaceLineEndings("\n");

    private sealed record Mutant(
        string List,
        string Library,
        string[] Tests,
        string File,
        string Name,
        string Place
    );
}
