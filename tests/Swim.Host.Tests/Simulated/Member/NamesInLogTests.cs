using System.Text.RegularExpressions;

namespace Swim.Host.Tests.Simulated;

/// <summary>The log and the hints call members by their names, and keep the properties that were released.</summary>
public sealed class NamesInLogTests
{
    private const int MemberUp = 10;
    private const int MemberDown = 11;
    private const int MemberRenamed = 12;

    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void Every_entry_about_a_member_has_its_name_before_its_identity()
    {
        var all = Form("shop-1", "shop-2", "shop-3", "shop-4");
        all[1].Start();
        _cluster.Run(10);
        all[2].Process.Pause(20);
        _cluster.Run(40);
        _cluster.Split(all[3]);
        _cluster.Run(40);

        var entries = all[0]
            .Process.Log.Entries()
            .FindAll(entry => entry.Level > Microsoft.Extensions.Logging.LogLevel.Debug);
        Assert.Superset(
            new HashSet<int> { MemberUp, MemberDown, MemberRenamed },
            entries.Select(entry => entry.Id).ToHashSet()
        );

        foreach (var entry in entries.Where(entry => entry.Message.Contains('#', StringComparison.Ordinal)))
        {
            Assert.Matches(new Regex(@"^[^#]*shop-\d \([\d.:]+#\d+\)"), entry.Message);
        }
    }

    [Fact]
    public void An_entry_keeps_its_properties_and_gets_the_name_as_another()
    {
        var all = Form("shop-1", "shop-\u202E2\n");

        var entry = Assert.Single(all[0].Process.Log.Entries(MemberUp));
        var properties = entry.Properties!.ToDictionary();
        Assert.Equal($@"Member up: shop-\u202E2\n ({all[1].EndPoint})", entry.Message);
        Assert.Equal(all[1].Identity, properties["Identity"]);
        Assert.Equal(@"shop-\u202E2\n", properties["IdentityName"]);
        Assert.Equal("Member up: {IdentityName} ({Identity})", properties["{OriginalFormat}"]);
    }

    [Fact]
    public void A_member_without_a_name_is_logged_by_its_address()
    {
        var all = Form("shop-1", null);

        Assert.Equal(
            $"Member up: {all[1].EndPoint}",
            Assert.Single(all[0].Process.Log.Entries(MemberUp)).Message
        );
    }

    [Fact]
    public void A_hint_names_the_member_and_leaves_an_address_to_join_as_it_is()
    {
        var all = Form("shop-1", "shop-2", "shop-3");
        _cluster.Split(all[0]);
        _cluster.Run(20);

        var log = all[0].Process.Log;
        var address = all[0].Identity.EndPoint;
        Assert.Contains(log.Entries(TestLog.Hint), entry =>
            entry.Message.Contains($"shop-1 ({address})", StringComparison.Ordinal)
        );
        Assert.Contains(log.Entries(), entry =>
            entry.Message.Contains($"join it at {address}.", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_late_process_says_by_how_much_and_what_to_do()
    {
        var one = Form("shop-1", "shop-2")[0];
        one.Process.Pause(3);
        _cluster.Run(4);

        var message = Assert.Single(one.Process.Log.Entries(TestLog.RunsLate)).Message;
        Assert.Matches(@"^shop-1 \(.*\) runs late \(\w+\): .* [23]\d\d\d ms .*more CPU", message);
    }

    private VirtualMachine[] Form(params string?[] names)
    {
        var first = _cluster.Start(Defaults with { Name = names[0] });
        VirtualMachine[] all =
        [
            first,
            .. names.Skip(1).Select(name => _cluster.Start(Defaults with { Name = name }, first)),
        ];
        _cluster.Run(10);
        return all;
    }
}
