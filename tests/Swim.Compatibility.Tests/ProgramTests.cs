namespace Swim.Compatibility.Tests;

/// <summary>Programs of users keep working when only the libraries beside them change.</summary>
public sealed class ProgramTests
{
    [Fact]
    public async Task A_program_of_the_previous_release_does_the_same_with_the_libraries_of_today()
    {
        var tours = await Task.WhenAll(
            ReleasedProgram.Previous.RunAsync("tour"),
            ReleasedProgram.Today.RunAsync("tour")
        );

        Assert.EndsWith("the tour is over: True", tours[0].TrimEnd());
        Assert.Equal(tours[0], tours[1]);
    }

    /// <summary>
    /// Otherwise the other tests would compare a release with itself. The program is compiled against <c>ReleasedVersion</c>, so this test
    /// also shows that packing compares the API with the previous release.
    /// </summary>
    [Fact]
    public void The_program_has_the_libraries_of_the_previous_release_and_its_copy_has_those_of_today()
    {
        var released = Path.Combine(ReleasedProgram.Previous.Folder, "Swim.Host.dll");
        var updated = Path.Combine(ReleasedProgram.Today.Folder, "Swim.Host.dll");

        Assert.StartsWith($"{Releases.Previous}+", FileVersionInfo.GetVersionInfo(released).ProductVersion);
        Assert.Equal(File.ReadAllBytes(typeof(SwimNode).Assembly.Location), File.ReadAllBytes(updated));
    }
}
