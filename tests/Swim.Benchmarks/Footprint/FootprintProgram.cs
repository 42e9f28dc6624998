using Swim.Host;
using Swim.TestKit;

namespace Swim.Benchmarks.Footprint;

/// <summary>Starts instances of one variant of Swim.Footprint, which form an encrypted cluster if the variant has Swim.</summary>
/// <param name="folder">Has a build of that application.</param>
/// <param name="redis">The address of a Redis server.</param>
internal sealed class FootprintProgram(string folder, string variant, string redis)
{
    public const string Name = "Swim.Footprint";

    private readonly string _key = SwimKey.Create().Reveal();
    private readonly int _seedPort = RedisServer.FreePort();

    public string Variant => variant;

    public bool HasSwim => variant is not ("none" or "redis");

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
        return new ChildProcess(command, Deadline.Longest, folder, showsErrors: true);
    }

    /// <summary>Reads the next line of an instance. The first is its URL.</summary>
    public async Task<string> ReadLineAsync(ChildProcess instance) =>
        await instance.ReadLineAsync()
        ?? throw new BenchmarkException($"An instance of {variant} has ended.");
}
