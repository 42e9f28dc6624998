using Microsoft.Extensions.DependencyInjection;
using Ring;

namespace Swim.Partitioning.Tests.RingSample;

/// <summary>The sample <c>Ring</c> does what its README says.</summary>
[Trait("Tier", "Long")]
public sealed class RingTests : IAsyncDisposable
{
    private readonly SwimTestCluster _cluster = new();
    private readonly List<TestHost> _hosts = [];
    private readonly Dictionary<string, string> _written = [];

    [Fact]
    public async Task Each_key_keeps_three_copies_through_a_scale_out_a_kill_and_a_rolling_restart()
    {
        await StartAsync("a", "b", "c");
        await _cluster.WaitUntilFormedAsync(Deadline.Token);
        await WriteAsync("first", count: 150);
        await UntilOnlyOwnersHaveCopiesAsync();

        // Each step overwrites some keys while the copies still move. Only the repair moves the other keys.
        await StartAsync("d", "e");
        await WriteAsync("scaled");
        await UntilOnlyOwnersHaveCopiesAsync();

        await _cluster.CrashAsync(_hosts[0].Services, Deadline.Token);
        await _hosts[0].AbandonAsync();
        _hosts.RemoveAt(0);
        await WriteAsync("killed");
        await UntilOnlyOwnersHaveCopiesAsync();

        foreach (var name in (string[])["b", "c", "d", "e"])
        {
            var stopping = _hosts[0];
            await stopping.DisposeAsync();
            _hosts.Remove(stopping);

            // The three other members have every key as soon as the shutdown has finished.
            Assert.All(_written, entry => Assert.Equal(3, HoldersOf(entry.Key, entry.Value).Count));

            await StartAsync(name);
            await WriteAsync($"restarted {name}");
            await UntilOnlyOwnersHaveCopiesAsync();
        }

        foreach (var (key, value) in _written)
        {
            Assert.Equal(value, await StoreOn(_hosts[0]).GetAsync(key, Deadline.Token));
        }
    }

    [Fact]
    public async Task A_copy_goes_only_when_its_owner_answers_with_the_same_fingerprint()
    {
        await StartAsync("a");
        var (calls, copies) = (0, CopiesOn(_hosts[0]));
        var agreement = new TaskCompletionSource();
        await using var owner = await TestHost
            .Create(
                (IServiceCollection services) =>
                {
                    services.AddSwim().AddOwnership().AddMessageHandler(Store.Write, AnswerAsync);
                    services.IsolateSwim(_cluster);
                }
            )
            .StartedAsync();
        await _hosts[0]
            .Cluster.UpdateTagsAsync(
                new Dictionary<string, string> { [Repair.WeightTag] = "0" },
                Deadline.Token
            );
        await _hosts[0]
            .Ownership()
            .UntilAsync("only the other member", map => map.Members.SequenceEqual([owner.Cluster.Identity]));

        copies.Write([new("key", "value", 1)]);

        await Deadline.UntilAsync(() => Volatile.Read(ref calls) >= 2, () => "the copy is sent again");
        Assert.Equal(["key"], copies.Keys);
        agreement.SetResult();
        await Deadline.UntilAsync(() => copies.Keys is [], () => "the copy is dropped");

        ValueTask AnswerAsync(IServiceProvider services, SwimMessage call, CancellationToken token)
        {
            var fingerprint = agreement.Task.IsCompleted ? _hosts[0].Ownership().Current.Fingerprint : 0;
            call.Reply(new Answer(fingerprint), RingJson.Default.Answer);
            Interlocked.Increment(ref calls);
            return default;
        }
    }

    [Fact]
    public async Task A_read_finds_a_copy_that_has_not_reached_its_owners()
    {
        await StartAsync("a", "b", "c", "d");
        await _cluster.WaitUntilFormedAsync(Deadline.Token);
        var owners = _hosts[0].Ownership().OwnersOf("key", Store.Copies);
        var former = _hosts.Single(host => !owners.Contains(host.Cluster.Identity));
        await former.Services.GetRequiredService<Repair>().StopAsync(Deadline.Token);

        CopiesOn(former).Write([new("key", "value", 1)]);

        Assert.Equal("value", await StoreOn(_hosts[0]).GetAsync("key", Deadline.Token));
        Assert.Null(await StoreOn(_hosts[0]).GetAsync("other key", Deadline.Token));

        // Without its repair, the member could never hand its copy over.
        await _cluster.CrashAsync(former.Services, Deadline.Token);
        await former.AbandonAsync();
        _hosts.Remove(former);
    }

    [Fact]
    public async Task A_map_without_owners_confirms_no_copy()
    {
        await StartAsync("a");
        Assert.False(
            await StoreOn(_hosts[0])
                .TryCopyAsync(OwnershipMap.Create([]), [new("key", "value", 1)], Deadline.Token)
        );
    }

    [Fact]
    public async Task A_write_wins_over_an_entry_from_a_clock_that_is_ahead()
    {
        await StartAsync("a");
        CopiesOn(_hosts[0]).Write([new("key", "old", DateTime.UtcNow.AddDays(1).Ticks)]);

        await StoreOn(_hosts[0]).PutAsync("key", "new", Deadline.Token);

        Assert.Equal("new", await StoreOn(_hosts[0]).GetAsync("key", Deadline.Token));
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_hosts.Select(host => host.DisposeAsync().AsTask()));

    private static Store StoreOn(TestHost host) => host.Services.GetRequiredService<Store>();

    private static LocalCopies CopiesOn(TestHost host) => host.Services.GetRequiredService<LocalCopies>();

    private async Task StartAsync(params string[] names)
    {
        foreach (var name in names)
        {
            var host = TestHost.Create(
                (IServiceCollection services) =>
                {
                    services.AddRing();
                    services.IsolateSwim(_cluster, options => options.Name = name);
                }
            );
            _hosts.Add(await host.StartedAsync());
        }
    }

    private Task WriteAsync(string value, int count = 20) =>
        Task.WhenAll(
            Enumerable
                .Range(0, count)
                .Select(number =>
                {
                    _written[$"key-{number}"] = value;
                    return StoreOn(_hosts[number % _hosts.Count])
                        .PutAsync($"key-{number}", value, Deadline.Token);
                })
        );

    private HashSet<NodeIdentity> HoldersOf(string key, string value) =>
        [
            .. _hosts
                .Where(host => CopiesOn(host).Read(key).Entry?.Value == value)
                .Select(host => host.Cluster.Identity),
        ];

    private async Task UntilOnlyOwnersHaveCopiesAsync()
    {
        var running = _hosts.Select(host => host.Cluster.Identity).ToHashSet();
        var map = await _hosts[0]
            .Ownership()
            .UntilAsync("the running members", map => running.SetEquals(map.Members));

        await Deadline.UntilAsync(
            () => CountCopies() == 3 * _written.Count && !Misplaced().Any(),
            () => $"{CountCopies()} copies; misplaced: {string.Join(' ', Misplaced())}"
        );

        int CountCopies() => _hosts.Sum(host => CopiesOn(host).Keys.Length);

        IEnumerable<string> Misplaced() =>
            _written.Keys.Where(key => !HoldersOf(key, _written[key]).SetEquals(map.OwnersOf(key, 3)));
    }
}
