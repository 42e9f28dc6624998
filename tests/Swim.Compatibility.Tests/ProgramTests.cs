namespace Swim.Compatibility.Tests;

/// <summary>Programs of users keep working when only the libraries beside them change.</summary>
public sealed class ProgramTests
{
    [Fact]
    public async Task A_program_of_the_release_does_the_same_with_the_libraries_of_today()
    {
        var before = RunAsync(ReleasedProgram.WithReleasedLibraries);
        var after = RunAsync(ReleasedProgram.WithLibrariesOfToday);

        Assert.Equal(await before, await after);
    }

    /// <summary>Else the test above would compare the release with itself.</summary>
    [Fact]
    public async Task The_libraries_beside_the_program_are_those_of_today()
    {
        var today = await File.ReadAllBytesAsync(typeof(Host.SwimNode).Assembly.Location, Deadline.Token);

        Assert.Equal(today, await ReadHostAsync(ReleasedProgram.WithLibrariesOfToday));
        Assert.NotEqual(today, await ReadHostAsync(ReleasedProgram.WithReleasedLibraries));
    }

    private static Task<byte[]> ReadHostAsync(string program) =>
        File.ReadAllBytesAsync(
            Path.Combine(Path.GetDirectoryName(program)!, "Swim.Host.dll"),
            Deadline.Token
        );

    private static async Task<string> RunAsync(string program)
    {
        var start = new ProcessStartInfo("dotnet", [program, "tour"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync(Deadline.Token);
        var output = await process.StandardOutput.ReadToEndAsync(Deadline.Token);
        await process.WaitForExitAsync(Deadline.Token);

        Assert.True(
            process.ExitCode == 0,
            $"{program} ended with {process.ExitCode}: {output}{await errors}"
        );
        Assert.EndsWith("the tour is over: True", output.TrimEnd());
        return output;
    }
}
