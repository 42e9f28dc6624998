using Swim.Platforms;

const string Usage = """
    usage: Swim.Platforms [--no-signing] [PROGRAM...]

    Takes three members on 127.0.0.1, each in its own process, through a day's work.

      PROGRAM       starts a build of this program, for example under an emulator. The members
                    take the programs in turn. Without any, they run this build.
      --no-signing  is for a platform that cannot create ECDSA keys.
    """;

if (args is ["member", .. var settings])
{
    await MemberService.RunAsync(settings);
    return 0;
}

var signs = !args.Contains("--no-signing");
var programs = args.Where(argument => argument != "--no-signing").ToList();

if (programs.Count > Cluster.Size || !programs.All(File.Exists))
{
    Console.Error.WriteLine(Usage);
    return 2;
}

await using var cluster = new Cluster([.. programs.Select(Path.GetFullPath)], signs);

if (!await new Day(cluster).RunAsync())
{
    cluster.PrintLogs();
    return 1;
}

cluster.DeleteFiles();
return 0;
