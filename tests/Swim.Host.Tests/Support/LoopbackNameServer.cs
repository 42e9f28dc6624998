using System.Buffers.Binary;
using System.Collections.Concurrent;

namespace Swim.Host.Tests.Support;

/// <summary>
/// A name server on loopback with SRV, A and AAAA records, which a test can change while it runs. It ignores "silent" names, refuses "refused" ones, and
/// fails for the A records of "failing" ones. It ignores queries for the AAAA records of "legacy" names.
/// </summary>
internal sealed class LoopbackNameServer : IDisposable
{
    private const int HeaderLength = 12;
    private const int MaxDatagramBytes = 512;
    private const ushort A = 1;
    private const ushort Aaaa = 28;
    private const ushort Srv = 33;

    private readonly UdpClient _socket;
    private readonly TcpListener _listener;
    private readonly Task _answering;

    public LoopbackNameServer()
    {
        Needs.Unix("a name server at another port than 53");
        (_socket, _listener) = Bind();
        EndPoint = (IPEndPoint)_listener.LocalEndpoint;
        _answering = Task.WhenAll(ServeAsync(AnswerDatagramAsync), ServeAsync(AnswerStreamAsync));
    }

    public IPEndPoint EndPoint { get; }

    /// <summary>The hosts and ports of each service.</summary>
    public ConcurrentDictionary<string, (string Host, int Port)[]> Services { get; } = new();

    /// <summary>The address of each host.</summary>
    public ConcurrentDictionary<string, IPAddress> Hosts { get; } = new();

    /// <summary>Whether the addresses of hosts come along with the records of their service.</summary>
    public bool SendsAddressesAlong { get; set; }

    /// <summary>Looks up a service as a member with an IPv4 address does.</summary>
    public Task<ResolvedSeed> ResolveAsync(string service) =>
        SrvRecords.ResolveAsync(service, AddressFamily.InterNetwork, EndPoint, Deadline.Token);

    public void Dispose()
    {
        _socket.Dispose();
        _listener.Dispose();
        _answering.GetAwaiter().GetResult();
    }

    /// <summary>A port that is free for UDP may be in use for TCP.</summary>
    private static (UdpClient, TcpListener) Bind()
    {
        for (var attempt = 1; ; attempt++)
        {
            var socket = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
            var listener = new TcpListener((IPEndPoint)socket.Client.LocalEndPoint!);

            try
            {
                listener.Start();
                return (socket, listener);
            }
            catch (SocketException) when (attempt < 20)
            {
                socket.Dispose();
                listener.Dispose();
            }
        }
    }

    private static async Task ServeAsync(Func<Task> answer)
    {
        try
        {
            while (true)
            {
                await answer();
            }
        }
        catch (Exception exception) when (exception is InvalidOperationException or SocketException)
        {
            // The server has been disposed.
        }
    }

    private async Task AnswerDatagramAsync()
    {
        var query = await _socket.ReceiveAsync(Deadline.Token);

        if (Answer(query.Buffer, MaxDatagramBytes) is { } answer)
        {
            await _socket.SendAsync(answer, query.RemoteEndPoint, Deadline.Token);
        }
    }

    private async Task AnswerStreamAsync()
    {
        using var client = await _listener.AcceptTcpClientAsync(Deadline.Token);
        var (stream, length) = (client.GetStream(), new byte[2]);
        await stream.ReadExactlyAsync(length, Deadline.Token);
        var query = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(query, Deadline.Token);
        var answer = Answer(query, ushort.MaxValue)!;
        await stream.WriteAsync(
            (byte[])[(byte)(answer.Length >> 8), (byte)answer.Length, .. answer],
            Deadline.Token
        );
    }

    private byte[]? Answer(byte[] query, int maxBytes)
    {
        var name = new List<string>();
        var at = HeaderLength;

        for (; query[at] != 0; at += query[at] + 1)
        {
            name.Add(Encoding.ASCII.GetString(query, at + 1, query[at]));
        }

        var host = string.Join('.', name);
        var type = BinaryPrimitives.ReadUInt16BigEndian(query.AsSpan(at + 1));

        if (host.Contains("silent") || (host.Contains("legacy") && type == Aaaa))
        {
            return null;
        }

        var code =
            host.Contains("refused") ? DnsResponseCode.Refused
            : host.Contains("failing") && type == A ? DnsResponseCode.ServerFailure
            : Hosts.ContainsKey(host) || Services.ContainsKey(host) ? DnsResponseCode.NoError
            : DnsResponseCode.NxDomain;
        var targets = type == Srv ? Services.GetValueOrDefault(host, []) : [];
        byte[][] answers = type == Srv ? [.. targets.Select(to => Service(host, to))] : Addresses(host, type);
        byte[][] along = SendsAddressesAlong ? [.. targets.SelectMany(to => Addresses(to.Host, A))] : [];
        var whole = Message(isTruncated: false, answers, along);
        return whole.Length <= maxBytes ? whole : Message(isTruncated: true, [], []);

        // The header has the identifier, the flags, and how many questions and records follow.
        byte[] Message(bool isTruncated, byte[][] records, byte[][] additional) =>
            [
                .. query[..2],
                (byte)(isTruncated ? 0x83 : 0x81),
                (byte)(0x80 | (int)code),
                .. (byte[])[0, 1, 0, (byte)records.Length, 0, 0, 0, (byte)additional.Length],
                .. query[HeaderLength..(at + 5)],
                .. records.Concat(additional).SelectMany(record => record),
            ];
    }

    private byte[][] Addresses(string host, ushort type) =>
        Hosts.TryGetValue(host, out var address)
        && type == (address.AddressFamily == AddressFamily.InterNetwork ? A : Aaaa)
            ? [Record(host, type, address.GetAddressBytes())]
            : [];

    /// <summary>Priority and weight 1, the port and the host.</summary>
    private static byte[] Service(string name, (string Host, int Port) target) =>
        Record(name, Srv, [0, 1, 0, 1, (byte)(target.Port >> 8), (byte)target.Port, .. Name(target.Host)]);

    /// <summary>A record of the internet, to be kept for a minute.</summary>
    private static byte[] Record(string name, ushort type, byte[] data) =>
        [.. Name(name), 0, (byte)type, 0, 1, 0, 0, 0, 60, 0, (byte)data.Length, .. data];

    private static byte[] Name(string name) =>
        [
            .. name.Split('.', StringSplitOptions.RemoveEmptyEntries)
                .SelectMany(label => (byte[])[(byte)label.Length, .. Encoding.ASCII.GetBytes(label)]),
            0,
        ];
}
