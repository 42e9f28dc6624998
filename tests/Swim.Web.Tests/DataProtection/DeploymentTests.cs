using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Swim.Web.DataProtection;

namespace Swim.Web.Tests.DataProtection;

/// <summary>A deployment keeps its logins through restarts and ordinary changes, and never accepts the logins of another deployment.</summary>
public sealed class DeploymentTests : IDisposable
{
    private static readonly string[] ClusterKeys = [SwimKey.Create().Reveal(), SwimKey.Create().Reveal()];

    private readonly Folder _folder = new();
    private FileKeyProvider? _provider;

    /// <summary>What distinguishes a second deployment from the first.</summary>
    public static TheoryData<string> OtherDeployments =>
        [
            "environment folder",
            "environment name",
            "name folder",
            "name key",
            "key folder",
            "environment name key folder",
        ];

    /// <summary>What changes in one deployment, and whether it names a key directory.</summary>
    public static MatrixTheoryData<string, bool> OrdinaryChanges =>
        new(
            ["nothing", "folder", "name", "key", "environment", "name accepts folder", "name accepts key"],
            [false, true]
        );

    public void Dispose()
    {
        _provider?.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(OrdinaryChanges))]
    public async Task A_login_survives_a_restart_with_an_ordinary_change(string change, bool hasDirectory)
    {
        var login = await LogInAsync(Deployed("", hasDirectory));

        Assert.Equal("ann", await UserAtAsync(Deployed(change, hasDirectory), login));
        Assert.Equal("ann", await UserAtAsync(Deployed(change.Replace("accepts", ""), hasDirectory), login));
    }

    [Theory]
    [InlineData("name key folder")]
    [InlineData("name key environment")]
    [InlineData("environment folder")]
    [InlineData("environment key")]
    public async Task Another_deployment_gets_its_own_default_directory(string difference)
    {
        var login = await LogInAsync(Deployed("", hasDirectory: false));

        var other = await LogInAsync(Deployed(difference, hasDirectory: false));

        Assert.Equal("anonymous", await UserAtAsync(Deployed(difference, hasDirectory: false), login));
        Assert.Equal("anonymous", await UserAtAsync(Deployed("", hasDirectory: false), other));
        Assert.Equal("ann", await UserAtAsync(Deployed("", hasDirectory: false), login));
    }

    [Fact]
    public async Task Production_keeps_its_keys_in_a_release_folder_that_staging_has_used()
    {
        var login = await LogInAsync(Deployed("", hasDirectory: false));
        await LogInAsync(Deployed("environment folder", hasDirectory: false));

        Assert.Equal("ann", await UserAtAsync(Deployed("folder", hasDirectory: false), login));
    }

    [Theory]
    [InlineData("folder", false)]
    [InlineData("folder", true)]
    [InlineData("environment", false)]
    [InlineData("name", false)]
    [InlineData("key", false)]
    public async Task A_second_site_does_not_start_in_the_directory_of_a_running_one(
        string difference,
        bool hasDirectory
    )
    {
        await using var live = await LoginSite.StartAsync(Deployed("", hasDirectory));
        Task? login = null;

        var refusal = await RefusalOfAsync(Deployed(difference, hasDirectory), demo =>
            Task.FromResult(login = demo.LogInAsync("admin"))
        );

        Assert.StartsWith($"login-name: The running program in {_folder["first"]}", refusal);
        await Assert.ThrowsAsync<HttpRequestException>(() => login!);
    }

    [Fact]
    public async Task A_site_that_is_refused_exchanges_no_keys_between_the_directory_and_its_cluster()
    {
        await using var live = await LoginSite.StartAsync(Deployed(""));
        await using var elsewhere = await LoginSite.StartAsync(Deployed("folder", hasDirectory: false));
        var (liveKeys, demoKeys) = (live.KeyIds, elsewhere.KeyIds);

        await RefusalOfAsync(Deployed("folder") with { Seed = elsewhere }, async demo =>
        {
            await Deadline.UntilAsync(() => elsewhere.Cluster.Members.Count == 1, () => "the two have met");
            await Acquaintance.WaitAsync([demo.Cluster, elsewhere.Cluster]);

            // A new key makes the instance exchange its ring with each peer, and wait for the answers.
            demoKeys = [.. demoKeys.Append(elsewhere.CreateKey()).Order()];
        });

        Assert.Equal(demoKeys, elsewhere.KeyIds);
        Assert.Equal(liveKeys.Length, Directory.GetFiles(_folder["keys"], "*.xml").Length);
    }

    [Fact]
    public async Task A_site_that_was_refused_does_not_pass_for_the_next_release_while_the_owner_is_stopped()
    {
        await using var live = await LoginSite.StartAsync(Deployed("", hasDirectory: false));
        var login = await live.LogInAsync("ann");
        var refusal = await RefusalOfAsync(Deployed("folder", hasDirectory: false), _ => Task.CompletedTask);
        await live.DisposeAsync();

        await Assert.ThrowsAsync<OptionsValidationException>(() =>
            LoginSite.StartAsync(Deployed("folder", hasDirectory: false))
        );
        Assert.Equal("ann", await UserAtAsync(Deployed("", hasDirectory: false), login));
        File.Delete(refusal.Split("delete ")[^1].TrimEnd('.'));
        Assert.Equal("ann", await UserAtAsync(Deployed("folder", hasDirectory: false), login));
    }

    [Fact]
    public void Instances_with_the_same_seeds_share_a_directory_before_they_have_met()
    {
        var first = new Deployment("Shop", "production", ["shop"], ["key"], "/srv/one")
        {
            Seeds = "web:7946",
        };
        using var running = new ProcessNotes(_folder["keys"], first);
        running.Enter();

        Assert.Equal([0, 1], ((string[])["web:7946", "demo:7946"]).Select(CountOthers));

        int CountOthers(string seeds)
        {
            using var next = new ProcessNotes(
                _folder["keys"],
                first with
                {
                    Folder = "/srv/two",
                    Seeds = seeds,
                }
            );
            return next.FindOthers().Count;
        }
    }

    [Fact]
    public void Production_does_not_continue_with_the_keys_of_a_Development_that_had_no_cluster_key()
    {
        var profile = new DefaultFolder(_folder["profile"]);
        var development = new Deployment("Shop", "development", ["swim"], [], "/srv/shop");
        var production = development with { Environment = "production", KeyIds = ["key"] };

        Assert.NotEqual(Claim(profile, development), Claim(profile, production));
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("b", "a")]
    public void Of_two_default_directories_that_fit_equally_the_first_by_name_is_used(string old, string next)
    {
        var profile = new DefaultFolder(_folder["profile"]);
        var before = new Deployment("Shop", "production", [old], ["key"], "/srv/shop");
        var after = before with { ClusterNames = [next], KeyIds = ["other"] };
        string[] both = [Claim(profile, before), Claim(profile, after)];
        var renamed = after with { ClusterNames = [next, old] };
        Array.ForEach(both, directory => new OwnerNote(directory, renamed).Record());

        Assert.Equal(both.Order().First(), profile.DirectoryOf(renamed)!.FullName);
    }

    [Theory]
    [InlineData("folder")]
    [InlineData("environment")]
    public async Task An_instance_with_a_change_starts_beside_a_member_of_its_cluster(string change)
    {
        await using var old = await LoginSite.StartAsync(Deployed("", hasDirectory: false));
        var login = await old.LogInAsync("ann");

        var next = Deployed(change, hasDirectory: false) with { Seed = old };

        Assert.Equal("ann", await UserAtAsync(next, login));
    }

    /// <summary>IIS starts the next process of a site before it stops the previous one.</summary>
    [Fact]
    public async Task Processes_with_the_same_set_up_share_their_directory_as_without_Swim()
    {
        await using var old = await LoginSite.StartAsync(Deployed("", hasDirectory: false));
        var login = await old.LogInAsync("ann");

        Assert.Equal("ann", await UserAtAsync(Deployed("", hasDirectory: false), login));
    }

    [Fact]
    public void A_standalone_project_keeps_its_directory_after_a_move_unless_another_checkout_runs_there()
    {
        var profile = new DefaultFolder(_folder["profile"]);
        var first = new Deployment("Shop", "development", ["swim"], [], "/src/one") { IsStandalone = true };
        var second = first with { Folder = "/src/two" };
        var shared = Claim(profile, first);
        Assert.Equal(shared, Claim(profile, second));

        using (var running = new ProcessNotes(shared, first))
        {
            running.Enter();
            Assert.NotEqual(shared, Claim(profile, second));
            Assert.Equal(shared, Claim(profile, first));
        }

        using var adopting = new ProcessNotes(shared, second);
        adopting.Enter();
        Assert.NotEqual(shared, Claim(profile, first));
    }

    [Fact]
    public async Task A_new_name_and_key_keep_the_default_directory_if_the_check_is_acknowledged()
    {
        var login = await LogInAsync(Deployed("", hasDirectory: false));

        Assert.Equal("ann", await UserAtAsync(Deployed("name key acknowledged", hasDirectory: false), login));
    }

    [Theory]
    [InlineData("name folder", false)]
    [InlineData("key folder", false)]
    [InlineData("key folder provider", false)]
    [InlineData("name key", false)]
    [InlineData("name key provider", false)]
    [InlineData("name key", true)]
    public async Task After_two_changes_at_once_startup_asks_and_the_logins_survive(
        string change,
        bool hasDirectory
    )
    {
        var login = await LogInAsync(Deployed("", hasDirectory));

        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() =>
            LoginSite.StartAsync(Deployed(change, hasDirectory))
        );
        File.Delete(refused.Message.Split("delete ")[^1].TrimEnd('.'));

        Assert.Equal("ann", await UserAtAsync(Deployed(change, hasDirectory), login));
    }

    [Theory]
    [InlineData("key folder")]
    [InlineData("name key")]
    public async Task A_chosen_name_keeps_its_logins_through_two_changes_at_once(string change)
    {
        var login = await LogInAsync(Named(Deployed("", hasDirectory: false), "shop"));

        Assert.Equal("ann", await UserAtAsync(Named(Deployed(change, hasDirectory: false), "shop"), login));
    }

    [Fact]
    public async Task A_site_with_a_new_name_and_key_begins_with_new_keys_under_its_own_application_name()
    {
        var login = await LogInAsync(Deployed("", hasDirectory: false));

        var second = Named(Deployed("name key", hasDirectory: false), "second");

        Assert.Equal("anonymous", await UserAtAsync(second, login));
        Assert.Equal("ann", await UserAtAsync(Deployed("", hasDirectory: false), login));
    }

    [Fact]
    public async Task A_rollback_over_several_changes_is_the_same_deployment()
    {
        var login = await LogInAsync(Deployed("", hasDirectory: false));

        foreach (var release in (string[])["folder", "folder key", "folder key name", ""])
        {
            Assert.Equal("ann", await UserAtAsync(Deployed(release, hasDirectory: false), login));
        }
    }

    [Theory]
    [MemberData(nameof(OtherDeployments))]
    public async Task Another_deployment_in_the_same_directory_starts_only_with_its_own_name(
        string difference
    )
    {
        await LogInAsync(Deployed(""));

        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() =>
            LoginSite.StartAsync(Deployed(difference))
        );
        var login = await LogInAsync(Named(Deployed(difference), "Staging"));

        Assert.Contains("SetApplicationName", refused.Message);
        Assert.Equal("anonymous", await UserAtAsync(Deployed(""), login));
    }

    [Fact]
    public async Task A_deployment_that_shares_logins_on_purpose_does_not_stop_the_owner()
    {
        await LogInAsync(Deployed(""));

        var login = await LogInAsync(Deployed("environment folder acknowledged"));

        Assert.Equal("ann", await UserAtAsync(Deployed(""), login));
    }

    [Fact]
    public async Task An_owner_that_takes_another_name_frees_the_default_name()
    {
        await LogInAsync(Deployed("environment folder"));

        var login = await LogInAsync(Named(Deployed("environment folder"), "Staging"));

        Assert.Equal("anonymous", await UserAtAsync(Deployed(""), login));
    }

    [Fact]
    public async Task Of_two_deployments_that_already_share_a_directory_the_later_is_refused()
    {
        var notes = Directory.CreateDirectory(Path.Combine(_folder["keys"], "swim-users")).FullName;

        foreach (var (age, environment) in ((string[])["staging", "production"]).Index())
        {
            var deployment = $"the environment {environment} and the cluster shop";
            var note = Path.Combine(
                notes,
                $"{KeyRingEntry.HashOf("Shop")}-{KeyRingEntry.HashOf(deployment)}"
            );
            File.WriteAllText(note, $"Shop in {deployment}");
            File.SetLastWriteTimeUtc(note, DateTime.UtcNow.AddDays(-1 - age));
        }

        await Assert.ThrowsAsync<OptionsValidationException>(() =>
            LoginSite.StartAsync(Deployed("environment folder"))
        );
        await LogInAsync(Deployed(""));
        await LogInAsync(Deployed(""));
        await Assert.ThrowsAsync<OptionsValidationException>(() =>
            LoginSite.StartAsync(Deployed("environment folder"))
        );
    }

    [Fact]
    public async Task A_new_folder_after_a_key_rotation_is_the_same_deployment()
    {
        await using var first = await LoginSite.StartAsync(Deployed(""));
        var login = await first.LogInAsync("ann");
        var id = await first.Cluster.Keys.InstallAsync(SwimKey.Parse(ClusterKeys[1]), Deadline.Token);
        await Deadline.UntilAsync(
            () => first.Cluster.Keys.Uses.Any(key => key.Id == id),
            () => "it has the key"
        );
        await first.DisposeAsync();

        Assert.Equal("ann", await UserAtAsync(Deployed("key folder"), login));
    }

    [Fact]
    public async Task A_default_folder_that_cannot_be_written_leaves_the_keys_in_memory()
    {
        File.WriteAllText(_folder["file"], "");

        await using var site = await LoginSite.StartAsync(new() { Profile = _folder["file"] });

        Assert.Equal("ann", await site.UserOfAsync(await site.LogInAsync("ann")));
        Assert.Equal(LogLevel.Warning, await site.Log.SaysAsync("no user profile that it can write to"));
    }

    private static string Claim(DefaultFolder profile, Deployment deployment)
    {
        var directory = profile.DirectoryOf(deployment)!.FullName;
        new OwnerNote(directory, deployment).Record();
        return directory;
    }

    /// <summary>Starts a site beside a stranger, lets its time to meet that stranger pass, and returns the error of its start.</summary>
    private static async Task<string> RefusalOfAsync(SiteSetup setup, Func<LoginSite, Task> meanwhile)
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var site = new LoginSite(
            setup with
            {
                Protection = keys => keys.Services.AddSingleton<TimeProvider>(clock),
            }
        );
        var starting = site.App.StartAsync(Deadline.Token);
        await site.Log.SaysAsync("Now listening");
        await meanwhile(site);
        await Deadline.UntilAsync(HasEnded, () => "its start fails");
        return (await Assert.ThrowsAsync<SwimStartException>(() => starting)).Message;

        bool HasEnded()
        {
            clock.Advance(DirectoryGuard.MeetingTime / 4);
            return starting.IsCompleted;
        }
    }

    private static async Task<string> LogInAsync(SiteSetup setup)
    {
        await using var site = await LoginSite.StartAsync(setup);
        return await site.LogInAsync("ann");
    }

    private static async Task<string> UserAtAsync(SiteSetup setup, string login)
    {
        await using var site = await LoginSite.StartAsync(setup);
        return await site.UserOfAsync(login);
    }

    private static SiteSetup Named(SiteSetup setup, string name) =>
        setup with
        {
            Protection = keys => keys.SetApplicationName(name),
        };

    private SiteSetup Deployed(string differences, bool hasDirectory = true) =>
        new()
        {
            Profile = _folder["profile"],
            Directory = hasDirectory ? _folder["keys"] : null,
            ContentRoot = Directory
                .CreateDirectory(_folder[differences.Contains("folder") ? "second" : "first"])
                .FullName,
            Environment = differences.Contains("environment") ? "Staging" : "Production",
            HasClusterKey = false,
            Swim = options =>
            {
                options.ClusterName = differences.Contains("name") ? "other" : "shop";
                var key = ClusterKeys[differences.Contains("key") ? 1 : 0];

                if (differences.Contains("provider"))
                {
                    File.WriteAllText(_folder["cluster.keys"], key);
                    _provider ??= new FileKeyProvider(_folder["cluster.keys"]);
                    options.ConfigureNode = node => node with { KeyProvider = _provider };
                }
                else
                {
                    options.Keys.Add(key);
                }

                if (differences.Contains("accepts"))
                {
                    options.AcceptedClusterNames.Add("shop");
                }

                if (differences.Contains("acknowledged"))
                {
                    options.AcknowledgedChecks.Add("login-name");
                }
            },
        };
}
