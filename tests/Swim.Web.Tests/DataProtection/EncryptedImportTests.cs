using Microsoft.AspNetCore.DataProtection;

namespace Swim.Web.Tests.DataProtection;

/// <summary>The import of default keys that ASP.NET Core has encrypted, as it does for one machine on Windows.</summary>
public sealed class EncryptedImportTests : IDisposable
{
    private readonly Folder _folder = new();
    private readonly Machine _former = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_key_that_only_its_machine_can_decrypt_is_valid_on_the_other_machines()
    {
        var login = await LogInWithoutSwimAsync(EncryptForFormerMachine);

        await using var one = await LoginSite.StartAsync(ImportingOn(_former, "one"));
        await using var two = await LoginSite.StartAsync(On(new Machine(), "two") with { Seed = one });

        Assert.Equal("ann", await two.UserOfAsync(login));
    }

    [Fact]
    public async Task A_copy_that_another_machine_cannot_decrypt_does_not_hide_the_readable_key()
    {
        var login = await LogInWithoutSwimAsync(EncryptForFormerMachine);

        await using var two = await LoginSite.StartAsync(ImportingOn(new Machine(), "two"));
        await two.Log.SaysAsync("This machine cannot decrypt the key");
        await using var one = await LoginSite.StartAsync(ImportingOn(_former, "one") with { Seed = two });

        Assert.Equal("ann", await two.UserOfAsync(login));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_key_that_a_certificate_protects_stays_encrypted()
    {
        using var certificate = KeySecrecyTests.CreateCertificate();
        var login = await LogInWithoutSwimAsync(keys => keys.ProtectKeysWithCertificate(certificate));
        var imported = Path.GetFileName(Directory.GetFiles(_folder["profile"]).Single());

        await using var one = await LoginSite.StartAsync(
            ImportingOn(_former, "one") with
            {
                Protection = keys =>
                    keys.ImportDefaultKeysToSwim().UnprotectKeysWithAnyCertificate(certificate),
            }
        );

        Assert.Equal("ann", await one.UserOfAsync(login));
        Assert.DoesNotContain("masterKey", File.ReadAllText(Path.Combine(_folder["one"], imported)));
    }

    private void EncryptForFormerMachine(IDataProtectionBuilder keys) =>
        keys.AddKeyManagementOptions(options => options.XmlEncryptor = _former);

    private async Task<string> LogInWithoutSwimAsync(Action<IDataProtectionBuilder> encrypt)
    {
        await using var site = await LoginSite.StartAsync(
            On(_former, "profile") with
            {
                UsesSwim = false,
                Protection = keys => encrypt(keys.PersistKeysToFileSystem(new(_folder["profile"]))),
            }
        );
        return await site.LogInAsync("ann");
    }

    private SiteSetup On(Machine machine, string directory) =>
        new()
        {
            Directory = _folder[directory],
            BeforeSwim = keys => keys.SetApplicationName("shop").Services.AddSingleton(machine),
        };

    private SiteSetup ImportingOn(Machine machine, string directory) =>
        On(machine, directory) with
        {
            Profile = _folder["profile"],
            Protection = keys => keys.ImportDefaultKeysToSwim(),
        };
}
