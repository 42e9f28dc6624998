using System.Diagnostics;
using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Hosting;
using Swim.Web.DataProtection;

namespace Swim.Web.Tests.DataProtection;

public sealed class SharedLoginTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_login_and_a_form_count_at_an_instance_in_another_folder(bool hasClusterKey)
    {
        using var folder = new Folder();
        var setup = new SiteSetup { HasClusterKey = hasClusterKey };
        await using var one = await LoginSite.StartAsync(setup);
        var login = await one.LogInAsync("ann");
        var form = await one.SendAsync(HttpMethod.Get, "/form", login);

        await using var two = await LoginSite.StartAsync(setup with { Seed = one, ContentRoot = folder[""] });

        Assert.Equal("ann", await two.UserOfAsync(login));
        Assert.Equal(
            "accepted",
            (await two.SendAsync(HttpMethod.Post, "/form", $"{login}; {form.Cookie}", form.Body)).Body
        );
        Assert.Equal("bob", await one.UserOfAsync(await two.LogInAsync("bob")));
        Assert.Single(two.KeyIds);
    }

    [Fact]
    public async Task Instances_that_start_together_accept_each_others_first_logins()
    {
        // The seed is another application, so none of the three finds a key.
        await using var seed = await LoginSite.StartAsync(new() { Application = "Seed" });
        var sites = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(_ => Task.Run(() => LoginSite.StartAsync(new() { Seed = seed })))
        );
        await using var one = sites[0];
        await using var two = sites[1];
        await using var three = sites[2];
        await Deadline.UntilAsync(
            () => sites.All(site => ReceiversAt(site) == 3),
            () => "the instances know each other"
        );

        foreach (var login in await Task.WhenAll(sites.Select(site => site.LogInAsync("ann"))))
        {
            Assert.Equal(
                ["ann", "ann", "ann"],
                await Task.WhenAll(sites.Select(site => site.UserOfAsync(login)))
            );
        }
    }

    [Fact]
    public async Task Requests_that_arrive_before_the_member_has_started_keep_their_login()
    {
        await using var one = await LoginSite.StartAsync();
        var login = await one.LogInAsync("ann");
        var pause = new PausedStart();
        await using var two = new LoginSite(
            new()
            {
                Seed = one,
                Protection = builder =>
                    builder.Services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(pause)),
            }
        );
        var starting = two.App.StartAsync(Deadline.Token);
        await pause.Reached.Task.Within("the server listens");

        var requests = Enumerable
            .Range(0, 2 * LookupBudget.MaxWaiting)
            .Select(_ => two.UserOfAsync(login))
            .ToList();
        await Deadline.UntilAsync(
            () =>
                two.Log.GetSnapshot()
                    .Count(entry => entry.Message.StartsWith("Request starting", StringComparison.Ordinal))
                == requests.Count,
            () => "all requests have arrived"
        );
        Assert.Equal("anonymous", (await two.SendAsync(HttpMethod.Get, "/me")).Body);
        pause.Released.SetResult();

        Assert.All(await Task.WhenAll(requests), user => Assert.Equal("ann", user));
        await starting;
    }

    [Fact]
    public async Task A_rolling_restart_of_all_instances_keeps_the_logins_and_adds_no_key()
    {
        await using var one = await LoginSite.StartAsync();
        var login = await one.LogInAsync("ann");
        await using var two = await LoginSite.StartAsync(new() { Seed = one });
        await one.DisposeAsync();
        await using var three = await LoginSite.StartAsync(new() { Seed = two });
        await two.DisposeAsync();

        Assert.Equal("ann", await three.UserOfAsync(login));
        Assert.Single(three.KeyIds);
        Assert.False(one.HasLogged(104) || one.HasLogged(105));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_instance_whose_seed_stays_silent_makes_a_key_without_a_request()
    {
        await using var silent = new Relay();
        await using var one = await LoginSite.StartAsync(new() { Swim = JoinLongerThanTheStartWaits });

        await Deadline.UntilAsync(() => one.KeyIds.Length == 1, () => "the instance makes a key");

        void JoinLongerThanTheStartWaits(SwimOptions options)
        {
            options.Seeds.Add($"{silent.EndPoint}");
            options.AloneAfter = TimeSpan.FromSeconds(6);
        }
    }

    [Fact]
    public async Task The_last_instance_says_that_the_keys_end()
    {
        await using var one = await LoginSite.StartAsync();
        await one.DisposeAsync();
        Assert.True(one.HasLogged(104));
    }

    [Fact]
    public async Task A_revocation_counts_everywhere_when_its_call_returns()
    {
        await using var one = await LoginSite.StartAsync();
        await using var two = await LoginSite.StartAsync(new() { Seed = one });
        var login = await one.LogInAsync("ann");
        Assert.Equal("ann", await two.UserOfAsync(login));

        two.Keys.RevokeAllKeys(DateTimeOffset.UtcNow);

        Assert.True(one.Keys.GetAllKeys().First().IsRevoked);
        Assert.Equal("anonymous", await one.UserOfAsync(login));
        Assert.Equal("anonymous", await two.UserOfAsync(login));
        Assert.Equal("bob", await two.UserOfAsync(await one.LogInAsync("bob")));
        Assert.Equal(2, two.KeyIds.Length);
    }

    /// <summary>An instance that confirms at once can win the race against a change that does not wait, so one here never confirms.</summary>
    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Each_kind_of_change_waits_for_the_slowest_instance_and_then_gives_up()
    {
        await using var one = await LoginSite.StartAsync();
        var old = one.CreateKey();
        await using var two = await LoginSite.StartAsync(new() { Seed = one });
        await using var silent = await LoginSite.StartAsync(new() { Seed = one, Application = "Silent" });
        using var unread = silent
            .App.Services.GetRequiredService<ISwimMessenger>()
            .Subscribe("data-protection.Shop");
        await Deadline.UntilAsync(() => ReceiversAt(one) == 3, () => "the instances know each other");
        Action[] changes =
        [
            () => one.CreateKey(),
            () => one.Keys.RevokeAllKeys(DateTimeOffset.UtcNow.AddDays(-1)),
            () => one.Keys.DeleteKeys(key => key.KeyId == old),
        ];

        var times = await Task.WhenAll(changes.Select(TimeAsync)).Within("the changes return");

        // The limit is two seconds, and a timer can be a little early.
        Assert.All(times, time => Assert.InRange(time, TimeSpan.FromSeconds(1.9), TimeSpan.MaxValue));

        static Task<TimeSpan> TimeAsync(Action change) =>
            Task.Factory.StartNew(
                () =>
                {
                    var watch = Stopwatch.StartNew();
                    change();
                    return watch.Elapsed;
                },
                Deadline.Token,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
    }

    [Fact]
    public async Task A_deleted_key_goes_everywhere()
    {
        await using var one = await LoginSite.StartAsync();
        await using var two = await LoginSite.StartAsync(new() { Seed = one });
        var login = await one.LogInAsync("ann");

        Assert.True(two.Keys.DeleteKeys(_ => true));

        Assert.Equal("anonymous", await one.UserOfAsync(login));
        Assert.Equal("bob", await two.UserOfAsync(await one.LogInAsync("bob")));
    }

    [Fact]
    public async Task A_key_from_before_the_start_is_shared()
    {
        await using var one = await LoginSite.StartAsync();
        await using var two = new LoginSite(new() { Seed = one });
        var early = two.Protector.Protect("early");

        await two.App.StartAsync(Deadline.Token);
        await two.DisposeAsync();

        Assert.Equal("early", one.Protector.Unprotect(early));
    }

    [Fact]
    public async Task A_stopping_instance_hands_over_what_only_it_has()
    {
        using var folder = new Folder();
        await using var one = await LoginSite.StartAsync();
        await using var two = await LoginSite.StartAsync(new() { Seed = one, Directory = folder[""] });

        // The instance would read its directory again only after a minute, so no other exchange can bring this key.
        var foreign = DataProtectionProvider.Create(new DirectoryInfo(folder["other"]), builder =>
            builder.SetApplicationName("Shop")
        );
        var secret = foreign.CreateProtector("test").Protect("late");
        var file = Directory.GetFiles(folder["other"]).Single();
        File.Move(file, folder[Path.GetFileName(file)]);
        await two.DisposeAsync();

        Assert.Equal("late", one.Protector.Unprotect(secret));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Keys_and_revocations_cross_a_partition_that_has_healed()
    {
        await using var toOne = await RelayedPort.CreateAsync();
        await using var toTwo = await RelayedPort.CreateAsync();
        await using var one = await LoginSite.StartAsync(new() { Swim = toOne.Advertise });
        toOne.Connect(one);
        await using var two = new LoginSite(new() { Seed = one, Swim = toTwo.Advertise });
        var starting = two.App.StartAsync(Deadline.Token);
        await two.Cluster.WatchAsync(Deadline.Token).FirstAsync(Deadline.Token);
        toTwo.Connect(two);
        await starting;
        var old = await one.LogInAsync("ann");
        await Deadline.UntilAsync(() => two.KeyIds.SequenceEqual(one.KeyIds), () => "both have the key");

        await toOne.CutAsync();
        await toTwo.CutAsync();
        await Deadline.UntilAsync(
            () => one.Cluster.Members.Count + two.Cluster.Members.Count == 0,
            () => "each is alone"
        );
        one.Keys.RevokeAllKeys(DateTimeOffset.UtcNow);
        var fresh = await one.LogInAsync("bob");
        Assert.Equal("ann", await two.UserOfAsync(old));
        toOne.Connect(one);
        toTwo.Connect(two);

        await Deadline.UntilAsync(
            () => two.KeyIds.SequenceEqual(one.KeyIds),
            () => "the new key crosses",
            Deadline.Longest
        );
        Assert.Equal("anonymous", await two.UserOfAsync(old));
        Assert.Equal("bob", await two.UserOfAsync(fresh));
    }

    [Fact]
    public async Task A_revocation_in_the_future_does_not_fill_the_ring()
    {
        await using var one = await LoginSite.StartAsync();
        one.Keys.RevokeAllKeys(DateTimeOffset.UtcNow.AddHours(1));

        var error = Assert.Throws<CryptographicException>(() => one.Protector.Protect("text"));

        Assert.Contains("Check the clocks", error.InnerException!.Message);
        Assert.Single(one.KeyIds);
    }

    private static int ReceiversAt(LoginSite site) =>
        site.App.Services.GetRequiredService<ISwimMessenger>().GetReceivers("data-protection.Shop").Count;

    /// <summary>Holds the start between that of the web server and that of the member.</summary>
    private sealed class PausedStart : IHostedLifecycleService
    {
        public TaskCompletionSource Reached { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        public TaskCompletionSource Released { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task StartedAsync(CancellationToken cancellationToken)
        {
            Reached.SetResult();
            return Released.Task.WaitAsync(cancellationToken);
        }

        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
