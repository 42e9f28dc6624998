using Swim.Foca;

namespace Swim.Host.Tests;

/// <summary>Options that are accepted or refused because of each other.</summary>
public sealed class OptionCombinationTests
{
    private static readonly SwimNodeOptions TwoAddresses = Defaults with
    {
        ListAddresses = _ =>
            [new(IPAddress.Parse("10.0.0.5"), "eth1"), new(IPAddress.Parse("10.0.2.5"), "eth2")],
    };

    [Fact]
    public void The_same_key_twice_is_refused()
    {
        var key = SwimKey.Create();

        Assert.Throws<ArgumentException>("Keys", (Defaults with { Keys = [key, key] }).Validate);
    }

    [Fact]
    public void The_protocol_of_foca_refuses_handlers_of_queries()
    {
        var options = Defaults with
        {
            WireProtocol = FocaProtocol.ForNodes(FocaFormat.Bincode),
            QueryHandlers = new Dictionary<string, QueryHandler> { ["version"] = (_, _) => default },
        };

        Assert.Throws<ArgumentException>("WireProtocol", options.Validate);
    }

    [Fact]
    public void A_provider_of_keys_is_enough_for_encryption()
    {
        var options = Defaults with { Encryption = SwimEncryption.Required };

        Assert.Throws<ArgumentException>("Encryption", options.Validate);
        (options with { KeyProvider = new VirtualCluster().Add() }).Validate();
    }

    [Fact]
    public void An_IPv4_address_in_the_form_of_IPv6_is_advertised_from_an_IPv4_socket()
    {
        var options = Defaults with { AdvertiseEndPoint = IPEndPoint.Parse("[::ffff:10.0.0.5]:7946") };

        Assert.Equal(IPAddress.Any, MachineAddresses.Choose(options).Bind.Address);
    }

    [Fact]
    public void A_provider_of_seeds_lets_a_machine_with_several_addresses_start()
    {
        var options = TwoAddresses with { SeedProviders = [new StaticSeedProvider()] };

        Assert.Contains(
            $"{MachineAddresses.Choose(options).Advertised.Address}",
            "10.0.0.5 10.0.2.5".Split(' ')
        );
    }

    [Fact]
    public void A_member_waits_at_loopback_for_a_network_that_has_no_address_yet()
    {
        var options = TwoAddresses with { AdvertiseWithin = "10.0.9.0/24" };

        Assert.Equal(IPAddress.Loopback, MachineAddresses.Choose(options).Advertised.Address);
    }

    [Fact]
    public void A_member_whose_only_seed_is_its_advertised_address_has_no_seeds()
    {
        var options = Defaults with
        {
            AdvertiseEndPoint = IPEndPoint.Parse("203.0.113.5:7946"),
            Seeds = [SeedAddress.Parse("203.0.113.5:7946")],
        };

        Assert.NotNull(new VirtualCluster().Start(options).Hint(SwimHintKind.NoSeeds));
    }
}
