namespace Swim.Host.Tests;

/// <summary>Which SRV records become seeds.</summary>
public sealed class SrvRecordTests : IDisposable
{
    // The names are short, so that many records fit into one datagram.
    private const string Service = "_a._udp.b";
    private const string Target = "h.b";

    private readonly LoopbackNameServer _names = new();

    public void Dispose() => _names.Dispose();

    [Fact]
    public async Task A_record_with_port_zero_is_left_out() =>
        Assert.Equal(7000, Assert.Single(await ResolveAsync([0, 7000])).Port);

    [Fact]
    public async Task At_most_thirty_two_records_are_looked_up() =>
        Assert.Equal(32, (await ResolveAsync(Enumerable.Range(7000, 33))).Count);

    private Task<IReadOnlyList<IPEndPoint>> ResolveAsync(IEnumerable<int> ports)
    {
        _names.Hosts[Target] = IPAddress.Loopback;
        _names.Services[Service] = [.. ports.Select(port => (Target, port))];
        return SrvRecords.ResolveAsync(Service, _names.EndPoint, Deadline.Token);
    }
}
