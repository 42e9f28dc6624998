using System.Xml.Linq;

namespace Swim.Repository.Tests.Support;

/// <summary>The implicit usings that the package Swim.Web adds to a project.</summary>
internal static class WebPackage
{
    private static readonly XElement[] Usings = UsingsOf("Swim.Web");

    /// <summary>The directives that the SDK generates from the package's items, and from those of the package for FusionCache.</summary>
    public static string GlobalUsings =>
        string.Concat(Usings.Concat(UsingsOf("Swim.Caching.FusionCache")).Select(Directive));

    /// <summary>The full names of the classes whose static members are imported.</summary>
    public static IEnumerable<string> StaticClasses => Usings.Where(IsStatic).Select(NameOf);

    private static XElement[] UsingsOf(string package) =>
        [
            .. XElement
                .Load(RepositoryFiles.PathOf("extensions", package, "buildTransitive", $"{package}.props"))
                .Descendants("Using"),
        ];

    private static string Directive(XElement item) =>
        IsStatic(item) ? $"global using static {NameOf(item)};"
        : item.Attribute("Alias") is { } alias ? $"global using {alias.Value} = {NameOf(item)};"
        : $"global using {NameOf(item)};";

    private static bool IsStatic(XElement item) => (bool?)item.Attribute("Static") == true;

    private static string NameOf(XElement item) => item.Attribute("Include")!.Value;
}
