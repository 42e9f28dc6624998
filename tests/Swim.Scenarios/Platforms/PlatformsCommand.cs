namespace Swim.Scenarios.Platforms;

/// <summary>The scenario <c>platforms</c>.</summary>
internal static class PlatformsCommand
{
    private const string Usage = """
        usage: Swim.Scenarios platforms [--no-signing] [PROGRAM...]

        Takes three members on 127.0.0.1, each in its own process, through most features once.

          PROGRAM       starts a build of this program, for example under an emulator. The members
                        take the programs in turn. Without any, they run this build.
          --no-signing  is for a platform that cannot create ECDSA keys.
        """;

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is ["--help" or "-h"])
        {
            Console.WriteLine(Usage);
            return 0;
        }

        var signs = !arguments.Contains("--no-signing");
        var programs = arguments.Where(argument => argument != "--no-signing").ToList();

        if (programs.Count > Cluster.Size || !programs.All(File.Exists))
        {
            throw new CannotRunException(Usage);
        }

        await using var cluster = new Cluster([.. programs.Select(Path.GetFullPath)], signs);

        if (!await new SmokeTest(cluster).RunAsync())
        {
            cluster.PrintLogs();
            return 1;
        }

        cluster.DeleteFiles();
        return 0;
    }
}
