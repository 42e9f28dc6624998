using System.Diagnostics;
using System.Globalization;
using System.Net.NetworkInformation;
using System.Text.RegularExpressions;
using Swim.TestKit;

namespace Swim.Benchmarks.Peers;

/// <summary>A network namespace with only a loopback interface, whose firewall counts and drops the packets of each system.</summary>
internal static partial class PrivateNetwork
{
    /// <summary>The last argument of the process that runs inside the namespace.</summary>
    public const string Option = "--in-namespace";

    /// <summary>Runs this program again inside the namespace, and returns its exit code. All members end with that process.</summary>
    public static async Task<int> RunInsideAsync()
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new BenchmarkException(
                "Run this benchmark on Linux, because it needs a network namespace."
            );
        }

        string[] namespaces = ["--map-root-user", "--net", "--pid", "--mount-proc", "--fork", "--kill-child"];
        await Tools.RunAsync(
            new("unshare", [.. namespaces, "nft", "list", "ruleset"]),
            "util-linux nftables"
        );
        using var process = Process.Start(
            "unshare",
            [.. namespaces, .. ChildProcess.OwnCommand, .. Environment.GetCommandLineArgs()[1..], Option]
        );
        await process.WaitForExitAsync();
        return process.ExitCode;
    }

    /// <summary>Sets up the namespace for these systems. Refuses to change a network that is in use.</summary>
    public static async Task PrepareAsync(IEnumerable<PeerSystem> systems)
    {
        if (Environment.ProcessId != 1 || NetworkInterface.GetIsNetworkAvailable())
        {
            throw new BenchmarkException($"Leave out {Option}, which only the benchmark itself may pass.");
        }

        await Tools.RunAsync(new("ip", ["link", "set", "lo", "up"]), "iproute2");
        await NftAsync("add table ip peers; add chain ip peers input { type filter hook input priority 0; }");

        foreach (var system in systems)
        {
            await NftAsync($"add counter ip peers {system.Name}");
            await AddRuleAsync(system, $"counter name {system.Name}");
        }
    }

    /// <summary>The bytes that the members of a system have sent so far, with the headers of IP, TCP and UDP.</summary>
    public static async Task<long> BytesOfAsync(PeerSystem system)
    {
        var counter = await NftAsync($"list counter ip peers {system.Name}");
        return long.Parse(Bytes().Match(counter).Groups[1].Value, CultureInfo.InvariantCulture);
    }

    /// <summary>Drops this share of a system's packets from now on, of TCP and UDP alike.</summary>
    public static Task DropAsync(PeerSystem system, int percent) =>
        AddRuleAsync(system, $"numgen random mod 100 < {percent} drop");

    /// <summary>The second rule is for the answers on a TCP connection, and leaves out what the first has matched.</summary>
    private static Task<string> AddRuleAsync(PeerSystem system, string action)
    {
        var ports = $"{system.FirstPort}-{system.FirstPort + PeerSystem.Ports - 1}";
        return NftAsync(
            $"""
            add rule ip peers input th dport {ports} {action}
            add rule ip peers input th dport != {ports} th sport {ports} {action}
            """
        );
    }

    private static Task<string> NftAsync(string commands) => Tools.RunAsync(new("nft", [commands]));

    [GeneratedRegex(@"bytes (\d+)")]
    private static partial Regex Bytes();
}
