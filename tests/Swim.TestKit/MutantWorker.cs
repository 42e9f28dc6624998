using System.Reflection;

namespace Swim.TestKit;

/// <summary>
/// Runs tests of one xUnit suite again and again in the same process, with different mutants switched on. Starting a
/// process and compiling its code takes far longer than most tests, so <c>tests/Swim.Mutants/host.fsx</c> keeps this one.
/// </summary>
public static class MutantWorker
{
    private static volatile int[] _mutants = [];

    /// <summary>The mutated libraries call this at the place of each mutant.</summary>
    public static bool IsOn(int mutant) => Array.IndexOf(_mutants, mutant) >= 0;

    /// <summary>
    /// Serves requests until the standard input ends. A request is one line: the numbers of the mutants with commas between
    /// them, and then the arguments for xUnit. The answer is the output of xUnit and a line <c>[END] EXITCODE</c>.
    /// </summary>
    public static void Serve()
    {
        // Processes that the tests start must not become workers.
        Environment.SetEnvironmentVariable("DOTNET_STARTUP_HOOKS", null);
        var output = Console.Out;

        while (Console.In.ReadLine()?.Split(' ') is [var mutants, .. var arguments])
        {
            _mutants = Array.ConvertAll(mutants.Split(','), int.Parse);
            var exitCode = RunTests(arguments, output);
            _mutants = [];
            output.WriteLine($"[END] {exitCode}");
        }

        Environment.Exit(0);
    }

    // The suite has the runner of xUnit, and this project does not refer to it.
    private static int RunTests(string[] arguments, TextWriter output)
    {
        var type = Type.GetType(
            "Xunit.Runner.InProc.SystemConsole.ConsoleRunner, xunit.v3.runner.inproc.console",
            throwOnError: true
        )!;
        using var runner = (IDisposable)
            Activator.CreateInstance(type, arguments, Assembly.GetEntryAssembly())!;
        var running = type.GetMethod("EntryPoint")!.Invoke(runner, [TextReader.Null, output]);
        return ((Task<int>)running!).GetAwaiter().GetResult();
    }
}
