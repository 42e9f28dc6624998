using System.Xml.Linq;

namespace Swim.Compatibility.Tests;

/// <summary>Programs of users keep working when only the libraries beside them change.</summary>
public sealed class ProgramTests
{
    public static TheoryData<string> Versions => Release.MixedVersions;

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_program_of_a_release_does_the_same_with_the_libraries_of_today(string version)
    {
        var release = Release.Of(version);
        var tours = await Task.WhenAll(
            release.WithOwnLibraries.RunAsync("tour"),
            release.WithLibrariesOfToday.RunAsync("tour")
        );

        Assert.EndsWith("the tour is over: True", tours[0].TrimEnd());
        Assert.Equal(tours[0], tours[1]);
    }

    /// <summary>Otherwise the other tests would compare a release with itself.</summary>
    [Theory]
    [MemberData(nameof(Versions))]
    public void A_program_has_the_libraries_of_its_release_and_its_copy_has_those_of_today(string version)
    {
        var release = Release.Of(version);
        var released = Path.Combine(release.WithOwnLibraries.Folder, "Swim.Host.dll");
        var updated = Path.Combine(release.WithLibrariesOfToday.Folder, "Swim.Host.dll");

        Assert.StartsWith($"{version}+", FileVersionInfo.GetVersionInfo(released).ProductVersion);
        Assert.Equal(File.ReadAllBytes(typeof(SwimNode).Assembly.Location), File.ReadAllBytes(updated));
    }

    [Fact]
    public void Packing_compares_the_api_with_the_newest_release() =>
        Assert.Equal(
            Release.All[^1].Version,
            XElement
                .Load(RepositoryFiles.PathOf("Directory.Packages.props"))
                .Descendants("ReleasedVersion")
                .Single()
                .Value
        );
}
