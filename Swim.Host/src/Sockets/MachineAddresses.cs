using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Swim.Host;

/// <summary>Asks the system for its addresses and routes.</summary>
internal static class MachineAddresses
{
    private const int MaxSeeds = 16;

    // Addresses for documentation (RFC 5737, RFC 3849), to which only a default route leads. Nothing is sent.
    private static readonly IPAddress[] Elsewhere =
    [
        IPAddress.Parse("203.0.113.1"),
        IPAddress.Parse("2001:db8:ffff::1"),
    ];

    /// <summary>The addresses of all interfaces. Where a sandbox hides those, the routes still tell some.</summary>
    /// <exception cref="SwimStartException">The process has no handle left, so a list would lack addresses that the machine has.</exception>
    public static IReadOnlyList<OwnAddress> List(IEnumerable<IPAddress> seeds) =>
        List([.. OfInterfaces()], seeds, to =>
            LocalAddress(to, socket => socket.Connect(to, AddressText.DefaultPort))
        );

    /// <summary>Marks the addresses that the routes use.</summary>
    /// <param name="listed">The addresses of the interfaces, with the oldest of each interface first.</param>
    /// <param name="seeds">The addresses of the seeds.</param>
    /// <param name="sourceOf">Gives the address from which the system sends to a destination; null without a route.</param>
    public static IReadOnlyList<OwnAddress> List(
        IReadOnlyList<OwnAddress> listed,
        IEnumerable<IPAddress> seeds,
        Func<IPAddress, IPAddress?> sourceOf
    )
    {
        var (toSeeds, byDefault) = (Sources(seeds.Take(MaxSeeds)), Sources(Elsewhere));

        return
        [
            .. listed
                .UnionBy(toSeeds.Concat(byDefault).Select(source => new OwnAddress(source, "")), own =>
                    own.Address
                )
                .Select(own =>
                    own with
                    {
                        ReachesSeeds = toSeeds.Contains(own.Address),
                        IsDefault = byDefault.Contains(own.Address),
                    }
                ),
        ];

        // The source stays marked too, because AllowedNetworks or Advertise may exclude the lasting address.
        List<IPAddress> Sources(IEnumerable<IPAddress> destinations) =>
            [
                .. destinations.SelectMany<IPAddress, IPAddress>(to =>
                    SourceOf(to) is { } source ? [source, OwnAddress.LastingSource(listed, source, to)] : []
                ),
            ];

        IPAddress? SourceOf(IPAddress to)
        {
            var source = listed.Any(own => own.Address.Equals(to)) ? to : sourceOf(to);

            // A machine that accepts an address without having it on a network card shares that address with others, as behind a load balancer.
            var isShared =
                to.Equals(source)
                && !IPAddress.IsLoopback(to)
                && !listed.Any(own => own.Address.Equals(to) && !own.IsOnLoopback);
            return source is null || isShared ? null : OwnAddress.PrimaryFor(listed, source);
        }
    }

    /// <summary>Where a node listens, and what it advertises at first. A port of 0 stands for that of its socket.</summary>
    /// <exception cref="ArgumentException">Only the user can tell; the message lists the addresses to choose from.</exception>
    public static (IPEndPoint Bind, IPEndPoint Advertised) Choose(
        SwimNodeOptions options,
        bool getsSeeds = false,
        OptionNames? names = null
    )
    {
        var bind = options.BindEndPoint;
        var port = options.IsPortOptional ? 0 : bind.Port;
        var advertised = options.ChoosesAddress
            ? new IPEndPoint(
                First(
                    options,
                    getsSeeds || options.Seeds.Count + options.SeedProviders.Count > 0,
                    names ?? OptionNames.OfNode
                ),
                port
            )
            : options.AdvertiseEndPoint ?? new IPEndPoint(bind.Address, port);

        // The address that a member still waits for may be of either family.
        var mayGetIPv6 =
            options.ChoosesAddress
            && Socket.OSSupportsIPv6
            && (
                IPAddress.IsLoopback(advertised.Address) || options.Seeds.Any(seed => seed.Host.Contains(':'))
            );
        var needsIPv6 =
            bind.Address.Equals(IPAddress.Any) && (mayGetIPv6 || !SwimNodeOptions.IsIPv4(advertised.Address));
        return (needsIPv6 ? new IPEndPoint(IPAddress.IPv6Any, bind.Port) : bind, advertised);
    }

    /// <summary>The address from which a member that is bound to all addresses should send; null to leave that to the system.</summary>
    public static IPAddress? SourceFor(IPAddress bound, IPAddress advertised) =>
        SwimNodeOptions.IsAny(bound) && !advertised.Equals(IPAddress.Loopback) && Has(advertised)
            ? advertised
            : null;

    /// <summary>Whether this machine has the address, which it does not behind NAT.</summary>
    public static bool Has(IPAddress address)
    {
        try
        {
            return LocalAddress(address, socket => socket.Bind(new IPEndPoint(address, 0))) is not null;
        }
        catch (SwimStartException)
        {
            return false;
        }
    }

    private static IPAddress First(SwimNodeOptions options, bool hasSeeds, OptionNames names)
    {
        var all = (options.ListAddresses ?? List)(
            options.Seeds.Select(seed => seed.Literal?.Address).OfType<IPAddress>()
        );
        var networks = new NetworkSet(options.AllowedNetworks);
        var allowed = all.Where(own => networks.Allows(own.Address)).ToList();
        var best = OwnAddress.Best(allowed, options.AdvertiseWithin);
        var refused = best.Count > 0 ? [] : OwnAddress.Best(all, options.AdvertiseWithin);

        // A machine without any address may get one yet, and a cluster on loopback needs none.
        Bounds.Require(
            refused.Count == 0 || (networks.Allows(IPAddress.Loopback) && options.AdvertiseWithin is null),
            nameof(options.AllowedNetworks),
            $"({networks}) contains no address that this member can advertise. Its machine has {string.Join(", ", refused)}. Add the range of the one that the other members reach"
        );

        // An interface without an address may get one yet. So may a network.
        Bounds.Require(
            best.Count > 0
                || options.AdvertiseWithin is not { } within
                || within.Contains('/')
                || Interfaces().Any(network => network.Name == within),
            names.AdvertiseWithin,
            $"must be an address, a network or an interface of this machine, but is '{options.AdvertiseWithin}'. It has {string.Join(", ", all)}"
        );

        // Several stable addresses do not stop the start of a machine whose one private address is a passing one.
        var ofAnyLife = OwnAddress.Best(allowed.Select(own => own with { Life = AddressLife.Stable }), null);

        // Seeds tell later which one it is.
        Bounds.Require(
            best.Count < 2
                || ofAnyLife.Count < 2
                || best[0].IsBridge
                || options.AdvertiseWithin is not null
                || hasSeeds,
            names.Advertise,
            $"must be set when listening on {options.BindEndPoint.Address}, because this machine has several addresses: {string.Join(", ", best)}. Choose the one that the other members can reach"
        );

        return best.Count > 0 ? best[0].Address : IPAddress.Loopback;
    }

    private static IEnumerable<OwnAddress> OfInterfaces()
    {
        var lives = new AddressLives(OperatingSystem.IsLinux() ? ReadIPv6Table() : []);

        // Some kinds of interfaces do not say whether they are up.
        return from network in Interfaces()
            let isUp = network.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
            from unicast in OldestFirst(network.GetIPProperties().UnicastAddresses)
            select new OwnAddress(
                unicast.Address,
                network.Name,
                IsDown: !isUp,
                Life: lives.Of(unicast),
                PrefixLength: unicast.PrefixLength,
                IsOnLoopback: network.NetworkInterfaceType == NetworkInterfaceType.Loopback
            );
    }

    // Linux lists the IPv4 addresses of an interface from the oldest on, and its IPv6 addresses from the newest on.
    private static IEnumerable<UnicastIPAddressInformation> OldestFirst(
        UnicastIPAddressInformationCollection all
    )
    {
        var isIPv4 = all.ToLookup(one => one.Address.AddressFamily == AddressFamily.InterNetwork);
        return OperatingSystem.IsLinux() ? isIPv4[true].Concat(isIPv4[false].Reverse()) : all;
    }

    // The file is missing without IPv6, and a sandbox may hide it.
    private static string[] ReadIPv6Table()
    {
        try
        {
            return File.ReadAllLines("/proc/net/if_inet6");
        }
        catch (Exception exception) when (TextFile.IsFault(exception))
        {
            ThrowIfShortage(exception);
            return [];
        }
    }

    private static NetworkInterface[] Interfaces()
    {
        try
        {
            return NetworkInterface.GetAllNetworkInterfaces();
        }
        catch (Exception exception)
            when (exception is NetworkInformationException || TextFile.IsFault(exception))
        {
            ThrowIfShortage(exception);
            return [];
        }
    }

    private static IPAddress? LocalAddress(IPAddress like, Action<Socket> prepare)
    {
        try
        {
            using var socket = new Socket(like.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            prepare(socket);
            return
                socket.LocalEndPoint is IPEndPoint { Address: var address } && !SwimNodeOptions.IsAny(address)
                ? address
                : null;
        }
        catch (SocketException exception)
        {
            ThrowIfShortage(exception);
            return null;
        }
    }

    private static void ThrowIfShortage(Exception exception)
    {
        if (Shortage.IsOfHandlesOrDisk(exception))
        {
            throw new SwimStartException($"Cannot open a socket: {exception.Message}", exception);
        }
    }
}
