using System.Net;
using System.Net.Sockets;
using Swim;

namespace CustomTransport;

/// <summary>A member on a UDP socket. It gives the instance its packets and timers, and is the runtime that carries out the instance's requests.</summary>
internal sealed class UdpMember : ISwimRuntime<Peer>, IAsyncDisposable
{
    private static readonly SwimConfig Config = SwimConfig.Local();
    private static readonly TimeSpan AnnouncePeriod = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly UdpClient _socket;
    private readonly SwimInstance<Peer> _instance;
    private readonly WorkLoop _loop;
    private readonly Task _running;
    private bool _hasHeard;

    public UdpMember(IPEndPoint bind, string zone)
    {
        _socket = new UdpClient(bind);
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var identity = new Peer((IPEndPoint)_socket.Client.LocalEndPoint!, now, zone);
        _instance = CreateInstance(identity, (ulong)Random.Shared.NextInt64(), Settings);
        _loop = new WorkLoop(Config, isHealthy => _instance.ObserveHealth(isHealthy, this), _stop.Token);
        _running = Task.WhenAll(_loop.RunAsync(), ReceiveAsync());
    }

    public Settings Settings { get; } = new();

    public Peer Identity => _instance.Identity;

    /// <summary>The other members that are up. Any thread may read them.</summary>
    public IReadOnlyList<MemberRecord<Peer>> Members => _instance.Members;

    /// <summary>Creates the instance of a process. The property test calls this method too.</summary>
    public static SwimInstance<Peer> CreateInstance(Peer identity, ulong randomSeed, Settings settings) =>
        SwimInstance<Peer>.WithCustomBroadcast(identity, Config, Peer.Codec, randomSeed, settings);

    /// <summary>Joins the cluster through a seed, or through the members that an earlier run has saved.</summary>
    public void Join(IPEndPoint seed, IEnumerable<MemberRecord<Peer>> saved) =>
        _loop.Post(() =>
        {
            _instance.ApplyMany(saved, disseminate: false, this);
            Announce(seed);
        });

    public void Broadcast(Setting setting) =>
        _loop.Post(() => _instance.AddBroadcast(Settings.Encode(setting)));

    public void Leave() => _loop.Post(() => _instance.LeaveCluster(this));

    public void SendTo(Peer destination, ReadOnlySpan<byte> data)
    {
        try
        {
            _socket.Send(data, destination.Address);
        }
        catch (SocketException)
        {
            // The packet is lost, which the protocol tolerates.
        }
    }

    public void Schedule(SwimTimer<Peer> timer, TimeSpan after) =>
        _loop.PostAfter(after, () => _instance.HandleTimer(timer, this));

    public void Notify(in SwimEvent<Peer> occurred)
    {
        Console.WriteLine($"{Identity.Zone}: {occurred.Kind} {occurred.Identity}, by {occurred.Cause}");

        if (occurred.Kind == SwimEventKind.MemberSuspected)
        {
            _ = CheckPortAsync(occurred.Identity);
        }
    }

    /// <summary>Stops without leaving, as in a crash. Call <see cref="Leave"/> first to leave cleanly.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_stop.IsCancellationRequested)
        {
            await _stop.CancelAsync();
            await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _socket.Dispose();
            _stop.Dispose();
        }
    }

    // Saved members make the instance Active although they may all be gone, so only a packet shows that the cluster was found.
    private void Announce(IPEndPoint seed)
    {
        if (_instance.ConnectionState == ConnectionState.Defunct)
        {
            return;
        }

        if (!_hasHeard || _instance.ConnectionState == ConnectionState.Idle)
        {
            _instance.Announce(Peer.At(seed), this);
        }

        _loop.PostAfter(AnnouncePeriod, () => Announce(seed));
    }

    private async Task ReceiveAsync()
    {
        while (true)
        {
            try
            {
                var packet = (await _socket.ReceiveAsync(_stop.Token)).Buffer;
                _loop.PostPacket(() => _hasHeard |= _instance.HandleData(packet, this) == SwimError.None);
            }
            catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionReset)
            {
                // Windows reports here that an earlier packet has met a closed port.
            }
        }
    }

    // Only a connected socket learns which port has answered "port unreachable". A running member ignores the empty datagram.
    private async Task CheckPortAsync(Peer suspect)
    {
        using var timeout = new CancellationTokenSource(Config.ProbeRtt);

        try
        {
            using var probe = new UdpClient(suspect.Address.AddressFamily);
            probe.Connect(suspect.Address);
            await probe.SendAsync(ReadOnlyMemory<byte>.Empty, timeout.Token);
            await probe.ReceiveAsync(timeout.Token);
        }
        catch (SocketException exception)
            when (exception.SocketErrorCode is SocketError.ConnectionRefused or SocketError.ConnectionReset)
        {
            _loop.Post(() => _instance.PortClosed(suspect, this));
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            // Silence proves nothing, so the suspicion takes its usual time.
        }
    }
}
