using System.Net.Sockets;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>
/// Where a member of a <see cref="RollingCluster"/> is: an address and a file with keys, which outlast the processes that run there
/// one after the other. Some of the datagrams to it are lost.
/// </summary>
internal sealed class Place : IAsyncDisposable
{
    private const double Loss = 0.05;
    private const int Attempts = 5;

    private readonly Relay _relay;
    private readonly StreamRelay _streams;

    private Place(string name, string keysPath, Relay relay, StreamRelay streams)
    {
        Name = name;
        KeysPath = keysPath;
        _relay = relay;
        _streams = streams;
    }

    public string Name { get; }

    public string KeysPath { get; }

    public IPEndPoint EndPoint => _relay.EndPoint;

    /// <summary>The member that runs here; null if it left or was killed.</summary>
    public MemberProcess? Member { get; set; }

    /// <summary>What the member that runs here says of itself.</summary>
    public string Says { get; set; } = "";

    public static async Task<Place> CreateAsync(int number, string keysPath, double loss = Loss)
    {
        for (var attempt = 1; ; attempt++)
        {
            var relay = new Relay(loss, randomSeed: number);

            try
            {
                return new Place($"member-{number}", keysPath, relay, new StreamRelay(relay.EndPoint));
            }
            catch (SocketException) when (attempt < Attempts)
            {
                // Another process has that port over TCP.
                await relay.DisposeAsync();
            }
        }
    }

    /// <summary>Passes on to a member what arrives here.</summary>
    public void PassOnTo(IPEndPoint member)
    {
        _relay.PassOnTo(member);
        _streams.PassOnTo(member);
    }

    public async ValueTask DisposeAsync()
    {
        await _streams.DisposeAsync();
        await _relay.DisposeAsync();
    }
}
