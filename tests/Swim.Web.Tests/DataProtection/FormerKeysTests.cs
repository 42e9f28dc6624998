using System.Security.Cryptography;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Swim.Web.DataProtection;

namespace Swim.Web.Tests.DataProtection;

/// <summary>The keys that an application had before Swim, in the default folder or in a repository of any kind.</summary>
public sealed class FormerKeysTests : IDisposable
{
    private readonly Folder _folder = new();
    private readonly ListRepository _repository = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Keys_of_the_default_folder_are_read_at_all_instances_and_protect_nothing()
    {
        await using var before = await LoginSite.StartAsync(InProfile("old"));
        var login = await before.LogInAsync("ann");
        var old = before.KeyIds.Single();

        await using var one = await LoginSite.StartAsync(Importing);
        await using var two = await LoginSite.StartAsync(At("new") with { Seed = one });

        Assert.Equal("ann", await one.UserOfAsync(login));
        Assert.Equal("ann", await two.UserOfAsync(login));
        Assert.NotEqual(old, new Guid(two.Protector.Protect([1]).AsSpan(4, 16)));
        Assert.Single(Directory.GetFiles(_folder["profile"]));
        Assert.Empty(one.Findings.Concat(one.Problems));
    }

    [Fact]
    public async Task The_default_folder_brings_neither_revoked_keys_nor_the_logins_of_another_application()
    {
        await using var before = await LoginSite.StartAsync(InProfile("old"));
        var revoked = await before.LogInAsync("ann");
        before.Keys.RevokeAllKeys(DateTimeOffset.UtcNow);
        await using var other = await LoginSite.StartAsync(InProfile("other"));
        var foreign = await other.LogInAsync("bob");

        await using var one = await LoginSite.StartAsync(Importing);

        Assert.Equal("anonymous", await one.UserOfAsync(revoked));
        Assert.Equal("anonymous", await one.UserOfAsync(foreign));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Keys_of_the_default_folder_get_the_certificate_of_the_application()
    {
        using var certificate = KeySecrecyTests.CreateCertificate();
        await using var before = await LoginSite.StartAsync(InProfile("old"));
        var login = await before.LogInAsync("ann");

        await using var one = await LoginSite.StartAsync(
            At("old") with
            {
                Profile = _folder["profile"],
                Directory = _folder["keys"],
                Protection = builder =>
                    builder.ProtectKeysWithCertificate(certificate).ImportDefaultKeysToSwim(),
            }
        );

        Assert.Equal("ann", await one.UserOfAsync(login));
        Assert.DoesNotContain(Directory.GetFiles(_folder["keys"]), file =>
            File.ReadAllText(file).Contains("masterKey")
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_ring_takes_the_default_keys_only_on_request_and_says_so_while_it_is_new(
        bool hasDirectory
    )
    {
        await using var staging = await LoginSite.StartAsync(InProfile("old"));
        var login = await staging.LogInAsync("ann");
        var production = At("old") with
        {
            Profile = _folder["profile"],
            Directory = hasDirectory ? _folder["keys"] : null,
        };

        Assert.Equal(("anonymous", true), await RunAsync(production));
        Assert.Equal(("anonymous", false), await RunAsync(production));
        Assert.Equal(
            ("ann", false),
            await RunAsync(production with { Protection = keys => keys.ImportDefaultKeysToSwim() })
        );
        Assert.Equal(("ann", false), await RunAsync(production));

        // The manual names this call for the keys that were imported by mistake.
        await using var last = await LoginSite.StartAsync(production);
        var own = await last.LogInAsync("bob");
        var imported = Assert.Single(last.Keys.GetAllKeys(), key =>
            key.ActivationDate == DateTimeOffset.UnixEpoch
        );
        last.Keys.RevokeKey(imported.KeyId);
        Assert.Equal(("anonymous", "bob"), (await last.UserOfAsync(login), await last.UserOfAsync(own)));

        async Task<(string User, bool HasWarned)> RunAsync(SiteSetup setup)
        {
            await using var site = await LoginSite.StartAsync(setup);
            await site.LogInAsync("bob");
            await site.Services.GetMemberContext("").FlushLogAsync().Within("the log is written");
            return (await site.UserOfAsync(login), site.HasLogged(109));
        }
    }

    [Fact]
    public async Task The_keys_that_a_platform_provides_are_imported_instead_of_those_in_the_profile()
    {
        await using var before = await LoginSite.StartAsync(InProfile("old"));
        var login = await before.LogInAsync("ann");
        var configuration = TestHost.Configuration((DefaultKeys.ReadOnlySetting, _folder["profile"]));

        await using var site = await LoginSite.StartAsync(
            Importing with
            {
                Profile = _folder["empty"],
                BeforeSwim = keys => keys.Services.AddSingleton(configuration),
            }
        );

        Assert.Equal("ann", await site.UserOfAsync(login));
    }

    [Fact]
    public async Task A_damaged_default_folder_is_a_warning_that_names_it()
    {
        await File.WriteAllTextAsync(_folder["bad.xml"], "<key><SECRET", Deadline.Token);

        await using var one = await LoginSite.StartAsync(new() { Profile = _folder[""] });

        await one.Log.SaysAsync($"{_folder[""]} cannot be read");
        Assert.DoesNotContain("SECRET", $"{one.Log}");
    }

    [Fact]
    public async Task Without_a_name_instances_with_and_without_Swim_accept_each_other_and_a_warning_gives_the_name()
    {
        await using var old = await LoginSite.StartAsync(
            At("app") with
            {
                UsesSwim = false,
                Protection = UseRepository,
            }
        );
        var login = await old.LogInAsync("ann");

        await using var both = await LoginSite.StartAsync(At("app") with { Protection = UseRepository });

        Assert.Equal("ann", await both.UserOfAsync(login));
        Assert.Equal("bob", await old.UserOfAsync(await both.LogInAsync("bob")));
        Assert.Contains($"SetApplicationName(@\"{_folder["app"]}", await both.FindsAsync("login-name"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Keys_and_revocations_of_either_side_reach_the_other_and_none_is_stored_twice()
    {
        await using var swim = await LoginSite.StartAsync();
        var login = await swim.LogInAsync("ann");
        var sites = await Task.WhenAll(
            LoginSite.StartAsync(Both with { Seed = swim }),
            LoginSite.StartAsync(Both with { Seed = swim })
        );
        await using var one = sites[0];
        await using var two = sites[1];
        await using var old = await LoginSite.StartAsync(Both with { UsesSwim = false });
        Assert.Equal("ann", await old.UserOfAsync(login));

        var made = two.CreateKey();
        Assert.Contains(made, old.KeyIds);
        swim.Keys.RevokeKey(made);
        await Deadline.UntilAsync(
            () => old.Keys.GetAllKeys().Single(key => key.KeyId == made).IsRevoked,
            () => "the revocation is in the repository"
        );

        old.Keys.RevokeAllKeys(DateTimeOffset.UtcNow);
        old.CreateKey();
        await using var restarted = await LoginSite.StartAsync(Both with { UsesSwim = false });
        Assert.Equal("bob", await two.UserOfAsync(await restarted.LogInAsync("bob")));
        Assert.Equal("anonymous", await two.UserOfAsync(login));
        Assert.Empty(one.Problems.Concat(two.Problems).Concat(one.Findings));
    }

    [Fact]
    public async Task Imported_keys_are_kept_in_the_other_repository_when_all_instances_stop()
    {
        await using var before = await LoginSite.StartAsync(InProfile("old"));
        var login = await before.LogInAsync("ann");
        var named = At("new") with
        {
            Protection = keys =>
                UseRepository(keys.SetApplicationName(_folder["old"] + Path.DirectorySeparatorChar)),
        };
        await using var importing = await LoginSite.StartAsync(
            named with
            {
                Profile = _folder["profile"],
                BeforeSwim = keys => keys.ImportDefaultKeysToSwim(),
            }
        );
        Assert.Equal("ann", await importing.UserOfAsync(login));
        await importing.DisposeAsync();

        await using var restarted = await LoginSite.StartAsync(named);

        Assert.Equal("ann", await restarted.UserOfAsync(login));
    }

    [Fact]
    public async Task An_import_does_not_retire_the_keys_of_a_default_folder_that_is_the_other_repository()
    {
        await using var before = await LoginSite.StartAsync(InProfile("old"));
        await before.LogInAsync("ann");

        await using var both = await LoginSite.StartAsync(
            InProfile("old") with
            {
                UsesSwim = true,
                Profile = _folder["profile"] + Path.DirectorySeparatorChar,
                BeforeSwim = keys => keys.ImportDefaultKeysToSwim(),
            }
        );

        Assert.Equal(before.KeyIds.Single(), new Guid(both.Protector.Protect([1]).AsSpan(4, 16)));
    }

    [Fact]
    public async Task While_the_repository_fails_no_key_is_made_and_a_hint_says_so()
    {
        await using var old = await LoginSite.StartAsync(Both with { UsesSwim = false });
        var login = await old.LogInAsync("ann");
        _repository.Fails = true;

        await using var both = await LoginSite.StartAsync(Both);
        Assert.Throws<CryptographicException>(() => both.Protector.Protect("text"));
        Assert.Contains("cannot be exchanged with ListRepository", Assert.Single(both.Problems));

        _repository.Fails = false;
        Assert.Equal("ann", await both.UserOfAsync(login));
        Assert.Equal(old.KeyIds, both.KeyIds);
    }

    [Fact]
    public async Task A_repository_that_hangs_holds_up_no_login_on_an_instance_that_has_the_keys_of_its_peers()
    {
        await using var old = await LoginSite.StartAsync(Both);
        var login = await old.LogInAsync("ann");
        var answers = new TaskCompletionSource();
        var hanging = new ListRepository { Answers = answers.Task };
        await using var added = await LoginSite.StartAsync(
            new()
            {
                Seed = old,
                Protection = keys =>
                    keys.SetApplicationName("Shop")
                        .AddKeyManagementOptions(options => options.XmlRepository = hanging),
            }
        );

        Assert.Equal("ann", await added.UserOfAsync(login).Within("a login is read"));
        Assert.Equal("bob", await old.UserOfAsync(await added.LogInAsync("bob").Within("a login is issued")));
        answers.SetResult();
    }

    [Fact]
    public void The_other_repository_may_be_set_first()
    {
        var builder = new ServiceCollection().AddDataProtection();
        UseRepository(builder);
        builder.PersistKeysToSwim();
        using var services = builder.Services.BuildServiceProvider();
        _repository.StoreElement(XElement.Parse("<note />"), "note");

        var options = services
            .GetRequiredService<Microsoft.Extensions.Options.IOptions<KeyManagementOptions>>()
            .Value;

        Assert.NotSame(_repository, options.XmlRepository);
        Assert.Contains(options.XmlRepository!.GetAllElements(), element => element.Name == "note");
    }

    private SiteSetup Importing =>
        At("old") with
        {
            Profile = _folder["profile"],
            Protection = keys => keys.ImportDefaultKeysToSwim(),
        };

    private SiteSetup Both =>
        new() { Protection = builder => UseRepository(builder.SetApplicationName("Shop")) };

    private void UseRepository(IDataProtectionBuilder builder) =>
        builder.AddKeyManagementOptions(options => options.XmlRepository = _repository);

    private SiteSetup At(string folder) =>
        new() { ContentRoot = Directory.CreateDirectory(_folder[folder]).FullName };

    private SiteSetup InProfile(string folder) =>
        At(folder) with
        {
            UsesSwim = false,
            Protection = builder => builder.PersistKeysToFileSystem(new DirectoryInfo(_folder["profile"])),
        };

    /// <summary>Like the list in Redis, it does not notice an element that is stored twice.</summary>
    private sealed class ListRepository : IXmlRepository
    {
        private readonly System.Collections.Concurrent.ConcurrentQueue<string> _texts = new();

        public bool Fails { get; set; }

        /// <summary>A read blocks until this task has completed.</summary>
        public Task Answers { get; init; } = Task.CompletedTask;

        public IReadOnlyCollection<XElement> GetAllElements() =>
            !Answers.Wait(Deadline.Longest) || Fails
                ? throw new IOException("It is down.")
                : [.. _texts.Select(XElement.Parse)];

        public void StoreElement(XElement element, string friendlyName) => _texts.Enqueue($"{element}");
    }
}
