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
    [InlineData("name key")]
    [InlineData("name key provider")]
    [InlineData("name key folder")]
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
        var clock = new FakeTimeProvider();
        await using var demo = new LoginSite(
            Deployed(difference, hasDirectory) with
            {
                Protection = keys => keys.Services.AddSingleton<TimeProvider>(clock),
            }
        );

        var starting = demo.App.StartAsync(Deadline.Token);
        await demo.Log.SaysAsync("Now listening");
        var login = demo.LogInAsync("admin");
        await Deadline.UntilAsync(HasEnded, () => "its start fails");

        var refused = await Assert.ThrowsAsync<SwimStartException>(() => starting);
        Assert.StartsWith($"login-name: The running program in {_folder["first"]}", refused.Message);
        await Assert.ThrowsAsync<HttpRequestException>(() => login);

        bool HasEnded()
        {
            clock.Advance(DirectoryGuard.MeetingTime / 4);
            return starting.IsCompleted;
        }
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
        var shared = Claim(first);
        Assert.Equal(shared, Claim(second));

        using var running = new ProcessNotes(shared, first);
        running.Enter();
        var own = Claim(second);
        Assert.NotEqual(shared, own);
        Assert.Equal(shared, Claim(first));
        running.Dispose();
        Assert.Equal((shared, own), (Claim(first), Claim(second)));

        string Claim(Deployment deployment)
        {
            var directory = profile.DirectoryOf(deployment)!.FullName;
            new OwnerNote(directory, deployment).Record();
            return directory;
        }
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

    [Fact]
    public async Task A_chosen_name_keeps_its_logins_through_two_changes_at_once()
    {
        var login = await LogInAsync(Named(Deployed("", hasDirectory: false), "shop"));

        Assert.Equal(
            "ann",
            await UserAtAsync(Named(Deployed("key folder", hasDirectory: false), "shop"), login)
        );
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
