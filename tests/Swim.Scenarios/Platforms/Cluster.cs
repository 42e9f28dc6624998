using Swim.Host;

namespace Swim.Scenarios.Platforms;

/// <summary>Starts the processes of the members, and owns them and their folders.</summary>
/// <param name="programs">The programs that the members take in turn. If there are none, they run this one.</param>
/// <param name="signs">Whether the members sign their packets.</param>
internal sealed class Cluster(IReadOnlyList<string> programs, bool signs) : ProcessCluster<MemberProcess>
{
    public const int Size = 3;

    private const int PrintedLogLines = 60;

    // The name has a blank because a user's folder on Windows often has one.
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("swim smoke test ");

    /// <summary>The key that the cluster starts with.</summary>
    public string FirstKey { get; } = SwimKey.Create().Reveal();

    /// <summary>Starts a member. A member that ran before finds its files again.</summary>
    public void Start(int index, params string[] settings)
    {
        var name = $"member-{index}";
        var folder = _root.CreateSubdirectory(name).FullName;
        var keysFile = Path.Combine(folder, "keys");

        if (!File.Exists(keysFile))
        {
            File.WriteAllText(keysFile, FirstKey);
        }

        string[] command =
        [
            .. programs.Count > 0 ? [programs[index % programs.Count]] : ChildProcess.OwnCommand,
            PlatformMember.Command,
            $"--Swim:Name={name}",
            "--Swim:KeysFile=keys",
            "--Swim:AcknowledgedChecks=no-seeds",
            "--Swim:MembersFile=members",
            $"--Swim:Signing={(signs ? "Required" : "None")}",
            "--Swim:RecordingPath=member.swimrec",
            "--Swim:RecordingMaxBytes=4000000",
            .. settings,
        ];

        Add(new MemberProcess(folder, command), index);
    }

    /// <summary>Prints the end of each log, because a CI machine does not keep files.</summary>
    public void PrintLogs()
    {
        foreach (var member in Started)
        {
            Console.WriteLine($"\nThe end of the log of {member.Name}:");
            Console.WriteLine(string.Join(Environment.NewLine, member.Log.TakeLast(PrintedLogLines)));
        }

        Console.WriteLine($"\nThe members' files and recordings are in {_root.FullName}");
    }

    public void DeleteFiles() => _root.Delete(recursive: true);
}
