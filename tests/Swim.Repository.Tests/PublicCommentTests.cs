using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swim.Repository.Tests;

/// <summary>
/// The documentation of a public member is read alone, in a tooltip or in the API reference. Its reader sees neither
/// the member above it nor the specification.
/// </summary>
public sealed partial class PublicCommentTests
{
    private static readonly string[] Libraries = ["Swim.Core", "Swim.CSharp", "Swim.Host", "extensions"];

    [Fact]
    public void Public_documentation_cites_no_rule_and_names_its_subject() =>
        Offenders.AssertNone(
            from library in Libraries
            from file in RepositoryFiles.Files(library, ".cs", ".fs")
            from fault in FaultsOf(file, RepositoryFiles.Read(file))
            select $"{file}: {fault}"
        );

    [Theory]
    [InlineData("a.cs", "/// <summary>A probe (R99.2).</summary>\npublic class C;", 1)]
    [InlineData("a.cs", "/// <summary>A probe (R99.2).</summary>\ninternal class C;", 0)]
    [InlineData("a.cs", "// R99.2\n/// <summary>Items of a probe.</summary>\npublic class C;", 0)]
    [InlineData("a.cs", "public enum E {\n/// <summary>\n/// It left.\n/// </summary>\nA }", 1)]
    [InlineData("a.cs", "public interface I {\n/// <summary>The same as N.</summary>\nvoid M(); }", 1)]
    [InlineData("a.cs", "class C {\n/// <summary>It left.</summary>\npublic int A; }", 0)]
    [InlineData("a.cs", "/// <param name=\"A\">Width.</param>\npublic record R(int A, int B);", 1)]
    [InlineData("a.cs", "/// <param name=\"A\">Width.</param>\ninternal record R(int A, int B);", 0)]
    [InlineData("a.fs", "namespace Swim\ntype E =\n    /// It left (R99).\n    | A = 0", 2)]
    [InlineData("a.fs", "namespace Swim\n/// It left.\n[<Struct>]\ntype internal E = A", 0)]
    [InlineData("a.fs", "namespace Swim\ntype internal E =\n    /// It left.\n    | A = 0", 0)]
    [InlineData("a.fs", "namespace Swim.Core\n/// It left.\ntype E = A", 0)]
    public void Faults_are_found_in_public_documentation_only(string file, string source, int count) =>
        Assert.Equal(count, FaultsOf(file, source).Count());

    private static IEnumerable<string> FaultsOf(string file, string source)
    {
        var isFSharp = file.EndsWith(".fs", StringComparison.Ordinal);

        foreach (
            var comment in isFSharp
                ? FSharpComments(source)
                : VisibleMembers(source).Select(one => one.Comment)
        )
        {
            var text = Regex.Replace(comment, @"(\s|///)+", " ").Trim();

            if (RuleNumber().Match(text) is { Success: true } rule)
            {
                yield return $"move {rule} into a // comment, or leave it out: {text}";
            }

            if (OpeningPronoun().IsMatch(text))
            {
                yield return $"begin the summary with its subject: {text}";
            }
        }

        foreach (var parameter in isFSharp ? [] : UndocumentedParameters(source))
        {
            yield return $"document the parameter {parameter} like the others";
        }
    }

    // The compiler's warning CS1573 is off, because it demands the same of internal members.
    private static IEnumerable<string> UndocumentedParameters(string source) =>
        from documented in VisibleMembers(source)
        where documented.Comment.Contains("<param ", StringComparison.Ordinal)
        from list in documented.Member.ChildNodes().OfType<BaseParameterListSyntax>()
        from name in list.Parameters.Select(parameter => parameter.Identifier.ValueText)
        where !documented.Comment.Contains($"<param name=\"{name}\">", StringComparison.Ordinal)
        select name;

    private static IEnumerable<(MemberDeclarationSyntax Member, string Comment)> VisibleMembers(
        string source
    ) =>
        from member in CSharpSyntaxTree
            .ParseText(source)
            .GetRoot()
            .DescendantNodes()
            .OfType<MemberDeclarationSyntax>()
        where member.AncestorsAndSelf().OfType<MemberDeclarationSyntax>().All(IsVisible)
        from trivia in member.GetLeadingTrivia()
        where trivia.IsKind(SyntaxKind.SingleLineDocumentationCommentTrivia)
        select (member, trivia.ToFullString());

    private static bool IsVisible(MemberDeclarationSyntax member)
    {
        var modifiers = member.Modifiers;

        if (member is BaseNamespaceDeclarationSyntax || member.Parent is EnumDeclarationSyntax)
        {
            return true;
        }

        if (modifiers.Any(SyntaxKind.PrivateKeyword))
        {
            return false;
        }

        return modifiers.Any(SyntaxKind.PublicKeyword)
            || modifiers.Any(SyntaxKind.ProtectedKeyword)
            || (member.Parent is InterfaceDeclarationSyntax && !modifiers.Any(SyntaxKind.InternalKeyword));
    }

    /// <summary>
    /// Returns the public comments in the namespace <c>Swim</c>, whose types C# programs use. The namespace
    /// <c>Swim.Core</c> implements the specification, and so cites it. Formatted F# declares each namespace, type and
    /// module without indentation.
    /// </summary>
    private static IEnumerable<string> FSharpComments(string source)
    {
        var isInSwim = false;
        var isInPublicType = false;
        var comment = "";

        foreach (var line in source.ReplaceLineEndings("\n").Split('\n'))
        {
            if (line.TrimStart().StartsWith("///", StringComparison.Ordinal))
            {
                comment += line;
            }
            else if (!NoDeclaration().IsMatch(line))
            {
                var isPublic = !HiddenDeclaration().IsMatch(line);

                if (line.StartsWith("namespace ", StringComparison.Ordinal))
                {
                    isInSwim = line == "namespace Swim";
                }
                else if (line[0] != ' ')
                {
                    isInPublicType = isPublic;
                }

                if (isInSwim && isInPublicType && isPublic)
                {
                    yield return comment;
                }

                comment = "";
            }
        }
    }

    [GeneratedRegex(@"\bR\d+(\.\d+)?\b")]
    private static partial Regex RuleNumber();

    // An F# comment without tags is a summary as a whole.
    [GeneratedRegex(@"(^|<summary> ?)(The same|It|Its|They|Their|This|That|These|Those|Both)\b")]
    private static partial Regex OpeningPronoun();

    // An empty line, an ordinary comment, or a line of attributes.
    [GeneratedRegex(@"^\s*(//.*|\[<.*>\])?$")]
    private static partial Regex NoDeclaration();

    [GeneratedRegex(@"^[^(=]*\b(internal|private)\b")]
    private static partial Regex HiddenDeclaration();
}
