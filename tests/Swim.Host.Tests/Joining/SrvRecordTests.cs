namespace Swim.Host.Tests;

/// <summary>Which SRV records become seeds.</summary>
public sealed class SrvRecordTests : IDisposable
{
    private const string Service = "_swim._udp.example.org";
    private const string Target = "a.example.org";

    private readonly LoopbackNameServer _names = new() { Hosts = { [Target] = IPAddress.Loopback } };

    public void Dispose() => _names.Dispose();

    [Fact]
    public async Task A_record_with_port_zero_or_without_a_host_is_left_out()
    {
        var found = await ResolveAsync((Target, 0), (".", 7001), (Target, 7000));
        Assert.Equal(7000, Assert.Single(found.EndPoints).Port);
        Assert.Empty(found.Unresolved);
    }

    [Fact]
    public async Task All_records_of_a_long_answer_are_looked_up()
    {
        var ports = Enumerable.Range(7000, 70).ToArray();
        var found = await ResolveAsync([.. ports.Select(port => (Target, port))]);
        Assert.Equal(ports, found.EndPoints.Select(endPoint => endPoint.Port));
    }

    [Theory]
    [InlineData("gone.example.org", true, "it has no address")]
    [InlineData("failing.example.org", false, "the name server answers ServerFailure")]
    [InlineData("refused.example.org", false, "the name server answers Refused")]
    public async Task R17_12_A_target_without_an_address_stays_a_seed(
        string host,
        bool isMissing,
        string reason
    )
    {
        var found = await ResolveAsync((host, 7001), (Target, 7000));
        Assert.Equal(7000, Assert.Single(found.EndPoints).Port);
        Assert.Equal([new(SeedAddress.Parse($"{host}:7001"), isMissing, reason)], found.Unresolved);
    }

    [Theory]
    [InlineData("failing.example.org", 1)]
    [InlineData("b.example.org", 0)]
    public async Task An_address_of_the_other_family_does_not_make_up_for_a_failure(
        string host,
        int unresolved
    )
    {
        _names.Hosts[host] = IPAddress.IPv6Loopback;
        var found = await ResolveAsync((host, 7000));
        Assert.Equal(IPAddress.IPv6Loopback, Assert.Single(found.EndPoints).Address);
        Assert.Equal(unresolved, found.Unresolved.Count);
    }

    [Fact]
    public async Task An_address_that_comes_with_its_record_needs_no_lookup()
    {
        _names.SendsAddressesAlong = true;
        _names.Hosts["refused.example.org"] = IPAddress.Loopback;
        var found = await ResolveAsync(("refused.example.org", 7000));
        Assert.Single(found.EndPoints);
        Assert.Empty(found.Unresolved);
    }

    [Theory]
    [InlineData(Service, SocketError.NoData, "it has no SRV records")]
    [InlineData("_swim._udp.refused.org", SocketError.TryAgain, "the name server answers Refused")]
    public async Task A_missing_service_differs_from_a_refusal(
        string service,
        SocketError error,
        string reason
    )
    {
        var failure = await Assert.ThrowsAsync<SocketException>(() => _names.ResolveAsync(service));
        Assert.Equal((error, reason), (failure.SocketErrorCode, failure.Message));
    }

    [Fact]
    public async Task A_name_server_that_does_not_run_is_a_failure_of_the_lookup_only()
    {
        _names.Dispose();
        var failure = await Assert.ThrowsAsync<SocketException>(() => _names.ResolveAsync(Service));
        Assert.Equal(SocketError.TryAgain, failure.SocketErrorCode);
        Assert.Contains("name server", failure.Message);
    }

    private Task<ResolvedSeed> ResolveAsync(params (string Host, int Port)[] targets)
    {
        _names.Services[Service] = targets;
        return _names.ResolveAsync(Service);
    }
}
