using System.Security.Cryptography;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Swim.Web.DataProtection;

namespace Swim.Web.Tests.DataProtection;

/// <summary>Set-ups and keys that work, and let a stranger log in.</summary>
public sealed class LoginRiskTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_wrapper_of_the_provider_is_kept_and_the_error_for_an_early_one_names_the_order()
    {
        await using var site = await LoginSite.StartAsync(new() { Protection = Wrap });
        var early = new ServiceCollection().AddDataProtection();
        Wrap(early);

        Assert.True(site.Services.GetService<IDataProtectionProvider>() is PassingProxy);
        var error = Assert.Throws<InvalidOperationException>(() => early.PersistKeysToSwim());
        Assert.Contains("call PersistKeysToSwim first", error.Message);

        static void Wrap(IDataProtectionBuilder protection) =>
            protection.Services.Wrap<IDataProtectionProvider>();
    }

    [Fact]
    public async Task New_folders_of_one_deployment_and_a_deployment_with_a_name_get_no_warning()
    {
        await using var first = await LoginSite.StartAsync(Deployed("first"));
        await using var rolled = await LoginSite.StartAsync(Deployed("second") with { Seed = first });
        await using var staging = await LoginSite.StartAsync(
            Deployed("staging", "Staging") with
            {
                Protection = builder => builder.SetApplicationName("Staging"),
            }
        );
        Assert.Equal("anonymous", await first.UserOfAsync(await staging.LogInAsync("ann")));
        await first.DisposeAsync();
        await rolled.DisposeAsync();
        await using var restarted = await LoginSite.StartAsync(Deployed("third"));
        await restarted.DisposeAsync();
        await staging.DisposeAsync();

        Assert.DoesNotContain("login-", $"{first.Log}{rolled.Log}{staging.Log}{restarted.Log}");
    }

    [Theory]
    [InlineData("Production", false, true)]
    [InlineData("Production", true, false)]
    [InlineData("Development", false, false)]
    public async Task Logins_on_loopback_with_an_acknowledged_lack_of_a_key_are_a_warning_outside_development(
        string environment,
        bool hasKey,
        bool warns
    )
    {
        await using var one = await LoginSite.StartAsync(
            new() { Environment = environment, HasClusterKey = hasKey }
        );
        await one.DisposeAsync();

        Assert.Equal(warns, $"{one.Log}".Contains("login-keys-open: "));
    }

    [Fact]
    public async Task A_key_from_the_far_future_is_refused_and_is_a_hint_until_all_keys_are_revoked()
    {
        await using var one = await LoginSite.StartAsync();
        var (id, forged) = await ForgeAsync(one, TimeSpan.FromDays(400));

        Assert.Throws<CryptographicException>(() => one.Protector.Unprotect(forged));
        await Deadline.UntilAsync(
            () => one.Problems.Any(text => text.Contains($"{id} is refused")),
            () => "it is a hint"
        );

        // An instance that starts now would otherwise choose the forged key, because that key was activated last.
        await using var two = await LoginSite.StartAsync(new() { Seed = one });
        Assert.Equal("ann", await one.UserOfAsync(await two.LogInAsync("ann")));

        one.Keys.RevokeAllKeys(DateTimeOffset.UtcNow);
        await Deadline.UntilAsync(() => !one.Problems.Any(), () => "the hint is withdrawn");
    }

    [Fact]
    public async Task A_key_from_the_near_future_does_not_survive_the_revocation_of_all()
    {
        await using var one = await LoginSite.StartAsync();
        await using var two = await LoginSite.StartAsync(new() { Seed = one });
        var (id, forged) = await ForgeAsync(one, TimeSpan.FromHours(1));
        Assert.Equal("admin", two.Protector.Unprotect(forged));

        one.Keys.RevokeAllKeys(DateTimeOffset.UtcNow);

        Assert.Throws<CryptographicException>(() => one.Protector.Unprotect(forged));
        await Deadline.UntilAsync(
            () => two.Keys.GetAllKeys().Single(key => key.KeyId == id).IsRevoked,
            () => "the other has the revocations"
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_unencrypted_key_at_an_instance_with_a_certificate_is_a_warning_until_it_is_revoked()
    {
        using var certificate = KeySecrecyTests.CreateCertificate();
        await using var plain = await LoginSite.StartAsync();
        var id = plain.KeyIds.Single();

        await using var careful = await LoginSite.StartAsync(
            new()
            {
                Seed = plain,
                Directory = _folder["keys"],
                Protection = builder => builder.ProtectKeysWithCertificate(certificate),
            }
        );

        Assert.Contains($"{id}", await careful.FindsAsync("login-keys-plain"));
        careful.CreateKey();
        careful.Keys.RevokeKey(id);
        await Deadline.UntilAsync(() => !careful.Findings.Any(), () => "the finding is withdrawn");
    }

    /// <summary>Puts a key of a stranger into the ring, with a creation date ahead of the clock, and returns a payload of that key.</summary>
    private async Task<(Guid Id, string Payload)> ForgeAsync(LoginSite site, TimeSpan lead)
    {
        await using var stranger = await LoginSite.StartAsync(new() { Directory = _folder["stranger"] });
        var key = XElement.Load(Directory.GetFiles(_folder["stranger"]).Single());
        key.SetElementValue("creationDate", DateTimeOffset.UtcNow + lead);
        site.Services.GetRequiredService<KeyRingParts>().Repository.StoreElement(key, "forged");
        return (stranger.KeyIds.Single(), stranger.Protector.Protect("admin"));
    }

    private SiteSetup Deployed(string folder, string environment = "Production") =>
        new()
        {
            Directory = _folder["keys"],
            ContentRoot = Directory.CreateDirectory(_folder[folder]).FullName,
            Environment = environment,
        };
}
