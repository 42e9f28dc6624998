using System.Net.Sockets;

namespace Swim.Web.Tests.DataProtection;

/// <summary>The address that an instance advertises. It passes on datagrams and connections, until a test cuts them.</summary>
internal sealed class RelayedPort : IAsyncDisposable
{
    private readonly Relay _datagrams;
    private StreamRelay _streams;

    private RelayedPort(Relay datagrams)
    {
        _datagrams = datagrams;
        _streams = new StreamRelay(datagrams.EndPoint);
    }

    public static async Task<RelayedPort> CreateAsync()
    {
        for (var attempt = 1; ; attempt++)
        {
            var datagrams = new Relay();

            try
            {
                return new RelayedPort(datagrams);
            }
            catch (SocketException) when (attempt < 10)
            {
                // Another program has the TCP port of this number.
                await datagrams.DisposeAsync();
            }
        }
    }

    /// <summary>Makes a member advertise this port. It also restores the default configuration, because the tests' long timeouts would hide a cut.</summary>
    public void Advertise(SwimOptions options)
    {
        options.Advertise = _datagrams.EndPoint.ToString();
        options.ConfigureNode = node => node;
    }

    public void Connect(LoginSite site)
    {
        _datagrams.PassOnTo(site.Cluster.LocalEndPoint);
        _streams.PassOnTo(site.Cluster.LocalEndPoint);
    }

    /// <summary>Ends the open connections, and keeps the port, which closes each new one.</summary>
    public async Task CutAsync()
    {
        _datagrams.PassOnTo();
        await _streams.DisposeAsync();
        _streams = new StreamRelay(_datagrams.EndPoint);
    }

    public async ValueTask DisposeAsync()
    {
        await _datagrams.DisposeAsync();
        await _streams.DisposeAsync();
    }
}
