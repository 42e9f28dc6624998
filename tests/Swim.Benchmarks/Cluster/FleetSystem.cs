using Swim.Benchmarks.Peers;
using Swim.TestKit;

namespace Swim.Benchmarks.Cluster;

/// <summary>The systems that have a program for a <see cref="Fleet"/>, and how those programs start.</summary>
internal static class FleetSystem
{
    public const string Swim = "swim";
    public const string Memberlist = "memberlist";

    public static readonly string[] All = [Swim, Memberlist];

    private static string GoProgram => Path.Combine(AppContext.BaseDirectory, "memberlist-fleet");

    public static string[] CommandOf(string system) =>
        system == Memberlist
            ? [GoProgram, ClusterKey.Text]
            : [.. ChildProcess.OwnCommand, ClusterMode.Name, CommandLoop.Option, ClusterKey.Text];

    /// <summary>Builds the programs of these systems, runs a comparison in a private network, and returns the exit code.</summary>
    public static async Task<int> RunAsync(string[] systems, bool isInside, Func<Task> compare)
    {
        try
        {
            if (isInside)
            {
                await PrivateNetwork.PrepareAsync([]);
                await compare();
                return 0;
            }

            if (systems.Contains(Memberlist))
            {
                await Tools.BuildWithMemberlistAsync("fleet", GoProgram);
            }

            return await PrivateNetwork.RunInsideAsync();
        }
        catch (BenchmarkException error)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return 1;
        }
    }
}
