using System.Runtime.CompilerServices;

namespace Swim.Repository.Tests;

/// <summary>Which assemblies see the internals of another is decided one by one.</summary>
public sealed class InternalsTests
{
    // Between assemblies of production. An internal that many need belongs into the public API, or elsewhere.
    private static readonly string[] Production =
    [
        "Swim.AspNetCore -> swim",
        "Swim.CSharp -> Swim.Host",
        "Swim.CSharp -> Swim.Partitioning",
        "Swim.CSharp -> Swim.Simulation",
        "Swim.CSharp -> swim",
        "Swim.Caching -> Swim.Caching.FusionCache",
        "Swim.Caching -> Swim.Caching.OutputCache",
        "Swim.Core -> Swim.CSharp",
        "Swim.Core -> Swim.Host",
        "Swim.Core -> Swim.Partitioning",
        "Swim.Core -> Swim.Simulation",
        "Swim.Core -> swim",
        "Swim.Host -> Swim.AspNetCore",
        "Swim.Host -> Swim.Caching",
        "Swim.Host -> Swim.Partitioning",
        "Swim.Host -> Swim.ServiceDiscovery",
        "Swim.Host -> Swim.Web",
        "Swim.Host -> Swim.Yarp",
        "Swim.Host -> swim",
        "Swim.Partitioning -> Swim.AspNetCore",
        "Swim.Simulation -> swim",
    ];

    [Fact]
    public void The_internals_that_production_shows_to_production_are_these_and_no_others()
    {
        var assemblies = Project.Production.Select(project => project.AssemblyName).ToHashSet();
        var shown =
            from project in Project.Production
            from attribute in project.Assembly.GetCustomAttributesData()
            where attribute.AttributeType == typeof(InternalsVisibleToAttribute)
            let friend = (string)attribute.ConstructorArguments[0].Value!
            where assemblies.Contains(friend)
            select $"{project.AssemblyName} -> {friend}";

        Assert.Equal(Production, shown.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_check_of_versions_knows_exactly_the_libraries_that_share_internals()
    {
        var sharing = Production.SelectMany(pair => pair.Split(" -> ")).Except(["swim", "Swim.Simulation"]);
        var known = Regex
            .Matches(
                RepositoryFiles.Read("Swim.Core/buildTransitive/Swim.Core.targets"),
                @"(?<=["";])Swim\.[A-Za-z.]+(?=["";])"
            )
            .Select(match => match.Value);

        Assert.Equal(sharing.Order(StringComparer.Ordinal), known.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Internals_are_shown_only_to_assemblies_of_the_repository()
    {
        // Swim.Caching makes that one at run time.
        var all = Project
            .All.Select(project => project.AssemblyName)
            .Append("Swim.Caching.Generated")
            .ToHashSet();

        Offenders.AssertNone(
            from project in Project.All
            from friend in project.Included("InternalsVisibleTo")
            where !all.Contains(friend)
            select $"{project.File}: there is no {friend}"
        );
    }
}
