using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Swim.Host.Tests;

/// <summary>R16.10: how real sockets tell a closed TCP port from a firewall's rejection.</summary>
public sealed class TcpPortCheckTests
{
    [Fact]
    public async Task R16_10_A_listener_accepts_the_check_and_a_closed_port_refuses_it()
    {
        var listener = new RawListener();
        Assert.Equal(DialEnd.Connected, await CheckAsync(listener.EndPoint));

        listener.Dispose();
        Assert.Equal(DialEnd.Refused, await CheckAsync(listener.EndPoint));
    }

    [Fact]
    public void R16_10_An_open_connection_keeps_no_ICMP_errors()
    {
        Needs.Linux("the error queue of a socket");
        using var listener = new RawListener();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        ConnectResult.Prepare(socket);
        Assert.True(KeepsErrors());

        socket.Connect(listener.EndPoint);

        Assert.Equal(SocketError.Success, ConnectResult.Of(socket, listener.EndPoint));
        Assert.False(KeepsErrors());

        bool KeepsErrors()
        {
            var value = new byte[sizeof(int)];
            socket.GetRawSocketOption(optionLevel: 0, optionName: 11, value);
            return BitConverter.ToInt32(value) != 0;
        }
    }

    [Theory]
    [InlineData("reject with tcp reset", "Refused")]
    [InlineData("reject", "Rejected")]
    [InlineData("reject with icmpx admin-prohibited", "Rejected")]
    [InlineData("reject with icmpx host-unreachable", "Failed")]
    public async Task R16_10_Only_a_reset_counts_as_a_refusal(string rule, string expected)
    {
        Needs.Linux("the error queue of a socket");
        IPAddress[] addresses = Needs.HasAddress("::1")
            ? [IPAddress.Loopback, IPAddress.IPv6Loopback]
            : [IPAddress.Loopback];

        // A network namespace belongs to one thread and its children, so the firewall ends with this thread.
        var ends = await Task.Factory.StartNew(
            () =>
                TryEnterFirewall(rule)
                    ? addresses.Select(address => $"{Dial(new(address, 7946))}").ToList()
                    : null,
            Deadline.Token,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

        Assert.SkipWhen(
            ends is null,
            "The test needs root, ip and nft for a firewall in a network namespace."
        );
        Assert.All(ends, end => Assert.Equal(expected, end));
    }

    private static bool TryEnterFirewall(string rule)
    {
        const int NewNetwork = 0x40000000;

        if (Unshare(NewNetwork) != 0)
        {
            return false;
        }

        var table =
            $"table inet test {{ chain input {{ type filter hook input priority 0; tcp dport 7946 {rule}; }}; }}";
        return Process
                .Run("sh", ["-c", $"ip link set lo up && nft '{table}'"], timeout: Deadline.Generous)
                .ExitCode == 0;
    }

    private static DialEnd? Dial(IPEndPoint port)
    {
        var connection = new StreamConnection(new(), isIncoming: false, TimeSpan.Zero);
        var link = new TcpLink(connection, port, telemetry: null!, network: null);
        link.Expect(NodeIdentity.Unknown(port), StreamPurpose.Announce);
        link.Connect(port.Address, isReady: false, TimeSpan.Zero);
        using var socket = link.Socket!;

        if (!connection.IsClosed)
        {
            Socket.Select(null, new List<Socket> { socket }, new List<Socket> { socket }, Deadline.Generous);
            link.Connect(port.Address, isReady: true, TimeSpan.Zero);
        }

        return link.FailureWithin(Deadline.Generous)?.End;
    }

    private static Task<DialEnd> CheckAsync(IPEndPoint port)
    {
        var end = new TaskCompletionSource<DialEnd>(TaskCreationOptions.RunContinuationsAsynchronously);
        TcpPortCheck.Check(
            new(port, Deadline.Generous),
            IPAddress.Loopback,
            new SocketThread(),
            end.SetResult
        );
        return end.Task.WaitAsync(Deadline.Token);
    }

    [DllImport("libc", EntryPoint = "unshare")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Unshare(int flags);
}
