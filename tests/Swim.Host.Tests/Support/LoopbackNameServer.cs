using System.Buffers.Binary;
using System.Collections.Concurrent;

namespace Swim.Host.Tests.Support;

/// <summary>A name server on loopback with SRV and A records, which a test can change while it runs. It ignores "silent" names, and refuses "refused" ones.</summary>
internal sealed class LoopbackNameServer : IDisposable
{
    private const int HeaderLength = 12;
    private const ushort A = 1;
    private const ushort Srv = 33;

    private readonly UdpClient _socket = new(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly Task _answering;

    public LoopbackNameServer() => _answering = AnswerAsync();

    public IPEndPoint EndPoint => (IPEndPoint)_socket.Client.LocalEndPoint!;

    /// <summary>The hosts and ports of each service.</summary>
    public ConcurrentDictionary<string, (string Host, int Port)[]> Services { get; } = new();

    /// <summary>The address of each host.</summary>
    public ConcurrentDictionary<string, IPAddress> Hosts { get; } = new();

    /// <summary>Whether the addresses of hosts come along with the records of their service.</summary>
    public bool SendsAddressesAlong { get; set; }

    public void Dispose()
    {
        _socket.Dispose();
        _answering.GetAwaiter().GetResult();
    }

    private async Task AnswerAsync()
    {
        while (true)
        {
            try
            {
                var query = await _socket.ReceiveAsync(Deadline.Token);

                if (query.Buffer.AsSpan().IndexOf("silent"u8) < 0)
                {
                    await _socket.SendAsync(Answer(query.Buffer), query.RemoteEndPoint, Deadline.Token);
                }
            }
            catch (Exception exception) when (exception is ObjectDisposedException or SocketException)
            {
                return;
            }
        }
    }

    private byte[] Answer(byte[] query)
    {
        var name = new List<string>();
        var at = HeaderLength;

        for (; query[at] != 0; at += query[at] + 1)
        {
            name.Add(Encoding.ASCII.GetString(query, at + 1, query[at]));
        }

        var host = string.Join('.', name);
        var type = BinaryPrimitives.ReadUInt16BigEndian(query.AsSpan(at + 1));
        var targets = type == Srv ? Services.GetValueOrDefault(host, []) : [];
        byte[][] answers = type == A ? Addresses(host) : [.. targets.Select(to => Service(host, to))];
        byte[][] along = SendsAddressesAlong ? [.. targets.SelectMany(to => Addresses(to.Host))] : [];

        // The identifier, "an answer without errors", and how many questions and records follow.
        byte[] header =
        [
            .. query[..2],
            0x81,
            (byte)(host.Contains("refused") ? 0x85 : 0x80),
            0,
            1,
            0,
            (byte)answers.Length,
            0,
            0,
            0,
            (byte)along.Length,
        ];
        return
        [
            .. header,
            .. query[HeaderLength..(at + 5)],
            .. answers.SelectMany(record => record),
            .. along.SelectMany(record => record),
        ];
    }

    private byte[][] Addresses(string host) =>
        Hosts.TryGetValue(host, out var address) ? [Record(host, A, address.GetAddressBytes())] : [];

    /// <summary>Priority and weight 1, the port and the host.</summary>
    private static byte[] Service(string name, (string Host, int Port) target) =>
        Record(name, Srv, [0, 1, 0, 1, (byte)(target.Port >> 8), (byte)target.Port, .. Name(target.Host)]);

    /// <summary>A record of the internet, to be kept for a minute.</summary>
    private static byte[] Record(string name, ushort type, byte[] data) =>
        [.. Name(name), 0, (byte)type, 0, 1, 0, 0, 0, 60, 0, (byte)data.Length, .. data];

    private static byte[] Name(string name) =>
        [
            .. name.Split('.')
                .SelectMany(label => (byte[])[(byte)label.Length, .. Encoding.ASCII.GetBytes(label)]),
            0,
        ];
}
