using System.Diagnostics;

namespace Swim.Scenarios.Namespaces;

/// <summary>
/// Machines on a bridge. A machine is a network namespace that outlives its members, so it refuses connections
/// after a crash as a real one does. The bridge drops the packets, so a sender gets no error.
/// </summary>
internal sealed class Network(string name) : IDisposable
{
    private readonly List<Process> _machines = [];

    // The machines that have firewall rules of their own.
    private readonly HashSet<int> _filtered = [];

    // The address that a second machine has got, and that machine.
    private (string Address, int Machine)? _reused;

    public static string AddressOf(int machine) => $"10.0.0.{machine + 1}";

    /// <summary>The words that go before a command to run it on a machine.</summary>
    public string[] On(int machine) => ["nsenter", $"--net=/proc/{_machines[machine].Id}/ns/net"];

    public async Task BuildAsync(int machines)
    {
        await Tool.RunAsync(["ip", "link", "add", "name", name, "up", "type", "bridge"]);
        await ChangeRulesAsync(
            $"add table bridge {name}",
            $"add chain bridge {name} faults {{ type filter hook forward priority 0; }}"
        );

        for (var machine = 0; machine < machines; machine++)
        {
            await AddMachineAsync(machine);
        }
    }

    /// <summary>Drops the IP packets in one direction.</summary>
    public Task DropAsync(int[] from, int[] to) => ChangeRulesAsync(DropRule(from, to, "ether type ip"));

    /// <summary>Drops the IP packets between each two of the groups.</summary>
    public Task SplitAsync(params int[][] groups) =>
        ChangeRulesAsync([
            .. groups.SelectMany(from =>
                groups.Where(to => to != from).Select(to => DropRule(from, to, "ether type ip"))
            ),
        ]);

    /// <summary>Drops ARP too, so the others soon get "no route to host" for these machines.</summary>
    public Task UnplugAsync(int[] machines) =>
        ChangeRulesAsync(DropRule(machines, All, ""), DropRule(All, machines, ""));

    /// <summary>Drops TCP, so that members see each other and cannot call each other.</summary>
    public Task DropTcpAsync() => ChangeRulesAsync(DropRule(All, All, "ip protocol tcp"));

    /// <summary>Drops this share of all IP packets.</summary>
    public Task LoseAsync(int percent) =>
        ChangeRulesAsync(DropRule(All, All, $"ether type ip numgen random mod 100 < {percent}"));

    /// <summary>Has two machines reject what they get from each other: TCP with a reset, and a datagram as if its port were closed.</summary>
    public async Task RejectLinkAsync(int one, int other)
    {
        foreach (var (at, from) in new[] { (one, AddressOf(other)), (other, AddressOf(one)) })
        {
            string[] rules =
            [
                $"ip saddr {from} tcp flags & rst == 0 reject with tcp reset",
                $"ip saddr {from} ip protocol udp reject",
            ];
            await FilterAsync(at, "filter", ["input"], rules);
        }
    }

    /// <summary>Has a machine answer each datagram as if its port were closed, as one does that forwards only TCP.</summary>
    public Task RejectUdpAsync(int machine) =>
        FilterAsync(machine, "filter", ["input"], ["ip protocol udp reject"]);

    /// <summary>Has a machine reject each datagram that does not come from a member's port, such as the check of its own port.</summary>
    public Task RejectChecksAsync(int machine) =>
        FilterAsync(machine, "filter", ["input"], ["udp sport != 7946 reject"]);

    /// <summary>Drops the packets of single TCP connections in one direction, by their ports at the receiver.</summary>
    public Task DropToPortsAsync(int from, int to, IEnumerable<int> ports) =>
        ChangeRulesAsync(DropRule([from], [to], $"tcp dport {{ {string.Join(", ", ports)} }}"));

    /// <summary>Has a machine answer each TCP packet from and to itself with a reset, and each datagram too with an error if asked.</summary>
    public Task RejectAsync(int machine, bool rejectsUdp = false)
    {
        string[] rules =
        [
            "tcp flags & rst == 0 reject with tcp reset",
            .. rejectsUdp ? ["ip protocol udp reject"] : Array.Empty<string>(),
        ];

        // A datagram that the machine's own firewall rejects fails at once. The other machines' firewalls answer it like a firewall on the way.
        var atOthers = All.Where(other => rejectsUdp && other != machine)
            .Select(other =>
                FilterAsync(
                    other,
                    "filter",
                    ["input"],
                    [$"ip saddr {AddressOf(machine)} ip protocol udp reject"]
                )
            );
        return Task.WhenAll([
            FilterAsync(machine, "filter", ["input"], rules),
            FilterAsync(machine, "filter", ["output"], rules[..1]),
            .. atOthers,
        ]);
    }

    /// <summary>Keeps a machine from showing that a process has ended: it sends no ICMP, and neither resets nor closes a connection.</summary>
    public Task HideEndsAsync(int machine) =>
        FilterAsync(
            machine,
            "filter",
            ["output"],
            ["ip protocol icmp drop", "tcp flags & (fin | rst) != 0 drop"]
        );

    /// <summary>Gives the address of an unplugged machine to another one too, until the network is healed.</summary>
    public async Task ReuseAddressAsync(int unplugged, int heir)
    {
        var address = AddressOf(unplugged);
        await ChangeAddressAsync("add", address, heir);
        _reused = (address, heir);
    }

    /// <summary>Whether ARP has told a machine that the address of another one belongs to <paramref name="owner"/>.</summary>
    public bool Resolves(int machine, int other, int owner) =>
        File.ReadLines($"/proc/{_machines[machine].Id}/net/arp")
            .Select(line => line.Split(' '))
            .Any(words => words[0] == AddressOf(other) && words.Contains(HardwareAddressOf(owner)));

    /// <summary>Redirects the new TCP connections of a machine's member to its <see cref="Proxy"/>.</summary>
    public Task InterceptAsync(int machine) =>
        FilterAsync(
            machine,
            "nat",
            ["prerouting", "output"],
            [$"meta mark != {Proxy.Mark} tcp dport 7946 redirect to :{Proxy.Port}"]
        );

    /// <summary>Starts the <see cref="Proxy"/> of a machine, and waits until it listens.</summary>
    public async Task<Process> StartProxyAsync(int machine)
    {
        var proxy = Tool.Start([.. On(machine), .. ChildProcess.OwnCommand, Proxy.Command]);
        var line = await proxy.StandardOutput.ReadLineAsync().WaitAsync(Tool.Deadline);
        return line is null ? throw new CannotRunException("The proxy has not started.") : proxy;
    }

    /// <summary>Resets the open TCP connections of a machine, as a proxy or a firewall does with idle connections.</summary>
    public Task EndConnectionsAsync(int machine) =>
        Tool.RunAsync([.. On(machine), "ss", "--kill", "--tcp", "state", "established"]);

    /// <summary>Ends what <see cref="RejectAsync"/> has begun at a machine.</summary>
    public Task AcceptAsync(int machine) =>
        Tool.RunAsync([.. On(machine), "nft", "delete table ip faults-filter"]);

    public async Task HealAsync()
    {
        if (_reused is var (address, heir))
        {
            await ChangeAddressAsync("delete", address, heir);
            _reused = null;
        }

        await ChangeRulesAsync($"flush chain bridge {name} faults");
        await Task.WhenAll(
            _filtered.Select(machine => Tool.RunAsync([.. On(machine), "nft", "flush ruleset"]))
        );
        _filtered.Clear();
    }

    public void Dispose()
    {
        foreach (var machine in _machines)
        {
            machine.Kill();
            machine.Dispose();
        }
    }

    private static Task ChangeRulesAsync(params string[] commands) =>
        Tool.RunAsync(["nft", string.Join("; ", commands)]);

    private static string HardwareAddressOf(int machine) => $"02:00:00:00:00:{machine + 1:x2}";

    /// <summary>
    /// Adds or removes an address. All machines then resolve the address again, because they would send to its last owner for up to a minute.
    /// </summary>
    private async Task ChangeAddressAsync(string verb, string address, int machine)
    {
        await Tool.RunAsync([.. On(machine), "ip", "address", verb, $"{address}/24", "dev", "eth0"]);
        await Task.WhenAll(
            All.Select(other => Tool.RunAsync([.. On(other), "ip", "neighbour", "flush", "to", address]))
        );
    }

    private Task FilterAsync(int machine, string type, string[] hooks, string[] rules)
    {
        _filtered.Add(machine);
        var table = $"ip faults-{type}";
        string[] commands =
        [
            $"add table {table}",
            .. hooks.Select(hook => $"add chain {table} {hook} {{ type {type} hook {hook} priority 0; }}"),
            .. hooks.SelectMany(hook => rules.Select(rule => $"add rule {table} {hook} {rule}")),
        ];
        return Tool.RunAsync([.. On(machine), "nft", string.Join("; ", commands)]);
    }

    private async Task AddMachineAsync(int machine)
    {
        // The shell prints its line when the namespace exists.
        var keeper = Tool.Start(["unshare", "--net", "sh", "-c", "echo; exec cat"]);
        _machines.Add(keeper);
        await keeper.StandardOutput.ReadLineAsync().WaitAsync(Tool.Deadline);

        await Tool.RunAsync(
            ["ip", "-batch", "-"],
            $"link add name {PortOf(machine)} up master {name} type veth peer name eth0 address {HardwareAddressOf(machine)} netns {keeper.Id}\n"
        );
        await Tool.RunAsync(
            [.. On(machine), "ip", "-batch", "-"],
            $"link set lo up\naddress add {AddressOf(machine)}/24 dev eth0\nlink set eth0 up\n"
        );
    }

    private int[] All => [.. Enumerable.Range(0, _machines.Count)];

    private string PortOf(int machine) => $"{name}m{machine}";

    /// <summary>A rule must name its ports, because each table sees the packets of all bridges, and so of all clusters.</summary>
    private string DropRule(int[] from, int[] to, string match) =>
        $"add rule bridge {name} faults iifname {PortsOf(from)} oifname {PortsOf(to)} {match} drop";

    private string PortsOf(int[] machines) => $"{{ {string.Join(", ", machines.Select(PortOf))} }}";
}
