using System.ComponentModel;
using Swim.Host;
using Swim.TestKit;

namespace Swim.Benchmarks.Footprint;

/// <summary>Starts instances of one variant of Swim.Footprint, which form an encrypted cluster if the variant has Swim.</summary>
/// <param name="label">Names the row of the results.</param>
/// <param name="folder">Has a build of that application.</param>
/// <param name="redis">The address of a Redis server.</param>
/// <param name="profile">Replaces the user's profile, in which Swim would find the login keys of an earlier run, and refuse to start.</param>
internal sealed class FootprintProgram(
    string label,
    string folder,
    string variant,
    string redis,
    string profile
)
{
    public const string Name = "Swim.Footprint";

    private readonly string _key = SwimKey.Create().Reveal();
    private readonly int _seedPort = RedisServer.FreePort();

    public string Label => label;

    public bool HasSwim => variant is not ("none" or "redis" or "hangfire");

    /// <summary>The executable, which a build has whether it is precompiled or not.</summary>
    public static string PathIn(string folder) =>
        Path.GetFullPath($"{folder}/{Name}{(OperatingSystem.IsWindows() ? ".exe" : "")}");

    /// <param name="isSeed">Whether the other instances are to join through this one.</param>
    /// <param name="launcher">A command that runs the program.</param>
    public ChildProcess Start(bool isSeed, params string[] launcher)
    {
        string[] command =
        [
            .. launcher,
            PathIn(folder),
            $"--Variant={variant}",
            $"--Redis={redis}",
            "--Urls=http://127.0.0.1:0",
            $"--Swim:Bind=127.0.0.1:{(isSeed ? _seedPort : 0)}",
            $"--Swim:Seeds=127.0.0.1:{_seedPort}",
            $"--Swim:Keys={_key}",
            "--Swim:AcknowledgedChecks=no-affinity",
        ];

        try
        {
            return new ChildProcess(
                command,
                Deadline.Longest,
                folder,
                showsErrors: true,
                variables: [("LOCALAPPDATA", profile)]
            );
        }
        catch (Win32Exception error)
        {
            throw new BenchmarkException(error.Message);
        }
    }

    /// <summary>Reads the next line of an instance. The first is its URL.</summary>
    public async Task<string> ReadLineAsync(ChildProcess instance) =>
        await instance.ReadLineAsync()
        ?? throw new BenchmarkException($"An instance of {variant} has ended.");

    /// <summary>Asks an instance what it has used so far.</summary>
    /// <param name="awaitsHealth">Whether the instance answers only when it is healthy.</param>
    public async Task<UsageTotals> AskForUsageAsync(ChildProcess instance, bool awaitsHealth = false) =>
        await AskAsync(instance, awaitsHealth ? "health" : "usage")
            is [var ms, var methods, var bytes, var wakeUps]
            ? new UsageTotals(ms, methods, bytes, wakeUps)
            : throw new BenchmarkException(
                $"The application in {folder} reports other figures than this benchmark reads. Build tests/{Name} from this commit."
            );

    /// <summary>Asks an instance how many warnings it has logged, and how many suspicions it has refuted.</summary>
    public async Task<(long Warnings, long Refutations)> AskForTroublesAsync(ChildProcess instance)
    {
        var numbers = await AskAsync(instance, "troubles");
        return (numbers[0], numbers[1]);
    }

    private async Task<long[]> AskAsync(ChildProcess instance, string question)
    {
        await instance.TypeAsync(question);
        return Array.ConvertAll((await ReadLineAsync(instance)).Split(' '), long.Parse);
    }
}
