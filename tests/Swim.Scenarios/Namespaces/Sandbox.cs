using System.Diagnostics;
using System.Net.NetworkInformation;

namespace Swim.Scenarios.Namespaces;

/// <summary>
/// Starts this program again in namespaces of its own. No packet leaves the network namespace, and the kernel
/// ends all processes of the PID namespace with the first one, even those that are paused.
/// </summary>
internal static class Sandbox
{
    public const string Command = "sandboxed";

    /// <summary>Outside of the sandbox, starts this program again in the sandbox with the same command line. Inside the sandbox, runs the scenario.</summary>
    public static Task<int> RunAsync(Func<Task<int>> scenario, bool measuresCost = false)
    {
        var arguments = Environment.GetCommandLineArgs()[1..];

        if (arguments is not [Command, ..])
        {
            return StartInsideAsync(arguments, measuresCost);
        }

        Enter();
        return scenario();
    }

    private static async Task<int> StartInsideAsync(string[] arguments, bool measuresCost)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
        {
            throw new CannotRunException(
                "Run this program on Linux and as root, because it makes network namespaces."
            );
        }

        string[] namespaces = ["--net", "--pid", "--mount-proc", "--fork", "--kill-child"];
        await Tool.RunAsync(["unshare", .. namespaces, "nft", "list", "ruleset"]);
        var start = new ProcessStartInfo(
            "unshare",
            [.. namespaces, .. ChildProcess.OwnCommand, Command, .. arguments]
        );

        // The runtime names its diagnostic sockets by process ids, which are not unique across namespaces.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";

        // A service keeps its members file in the user's data folder, where it would outlast the scenario.
        using var data = new Folder();
        start.Environment["XDG_DATA_HOME"] = data[""];

        // The members must not starve each other by spinning, nor by compiling their code a second time unless its cost is measured.
        start.Environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0";

        if (!measuresCost)
        {
            start.Environment["DOTNET_TC_CallCounting"] = "0";
        }

        // The sandbox ends when this pipe closes, so it does not outlive this process.
        start.RedirectStandardInput = true;
        using var process = Process.Start(start)!;
        await process.WaitForExitAsync();
        return process.ExitCode;
    }

    /// <summary>Refuses to change a network that is in use, and ties this process to the one that started it.</summary>
    private static void Enter()
    {
        if (Environment.ProcessId != 1 || NetworkInterface.GetIsNetworkAvailable())
        {
            throw new CannotRunException($"Leave out '{Command}', which only the program itself may pass.");
        }

        new Thread(ExitWithParent) { IsBackground = true }.Start();
    }

    private static void ExitWithParent()
    {
        Console.In.ReadToEnd();
        Environment.Exit(2);
    }
}
