using System.IO.Compression;
using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Web.DataProtection;

namespace Swim.Compatibility.Tests.Files;

/// <summary>Tests the default folder in which a release kept the Data Protection keys of several deployments of one program.</summary>
public sealed class DefaultKeyFolderTests
{
    public static TheoryData<string> Versions => [.. Releases.From(Releases.V1682)];

    public static TheoryData<string> VersionsWithRefusalsAndDpapi => [.. Releases.From(Releases.V1822)];

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Each_deployment_reads_what_it_protected_with_the_release_and_nothing_of_the_others(
        string version
    )
    {
        using var folder = await ExtractAsync(version, "default-keys.zip");
        var deployments = Read<Stored[]>(version, "default-keys.json");
        Assert.Equal(4, deployments.Length);

        foreach (var own in deployments)
        {
            using var host = Build(own, new(folder[""]));
            await host.StartAsync(Deadline.Token).Within("it starts");
            var protector = host.Services.GetDataProtector("orders");

            Assert.Equal(own.Root, protector.Unprotect(own.Payload));
            Assert.All(deployments.Where(other => other != own), other =>
                Assert.Throws<CryptographicException>(() => protector.Unprotect(other.Payload))
            );
            await host.StopAsync(Deadline.Token).Within("it stops");
        }
    }

    /// <summary>The site differs from the owner only in its folder, so without the note it would pass for the owner's next release.</summary>
    [Theory]
    [MemberData(nameof(VersionsWithRefusalsAndDpapi))]
    public async Task A_site_that_the_release_refused_does_not_start_while_the_owner_is_stopped(
        string version
    )
    {
        using var folder = await ExtractAsync(version, "default-keys.zip");
        using var host = Build(Read<Stored>(version, "refused-site.json"), new(folder[""]));

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => host.StartAsync(Deadline.Token));

        Assert.Contains("login-name: Another deployment", refusal.Message);
    }

    [Theory]
    [MemberData(nameof(VersionsWithRefusalsAndDpapi))]
    public async Task The_owner_in_a_new_folder_keeps_its_keys_and_deletes_the_note_of_its_crashed_process(
        string version
    )
    {
        using var folder = await ExtractAsync(version, "default-keys.zip");
        var owner = Read<Stored[]>(version, "default-keys.json")[0];
        var note = Assert.Single(
            Directory.EnumerateFiles(folder[""], "*", SearchOption.AllDirectories),
            file => Path.GetFileName(Path.GetDirectoryName(file)) == "swim-users" && Path.HasExtension(file)
        );
        using var host = Build(owner with { Root = "/srv/next" }, new(folder[""]));

        await host.StartAsync(Deadline.Token).Within("it starts");

        Assert.Equal(owner.Root, host.Services.GetDataProtector("orders").Unprotect(owner.Payload));
        Assert.False(File.Exists(note));
        await host.StopAsync(Deadline.Token).Within("it stops");
    }

    [Theory]
    [MemberData(nameof(VersionsWithRefusalsAndDpapi))]
    public async Task A_key_that_the_release_encrypted_for_the_disk_is_decrypted_and_stays_unchanged(
        string version
    )
    {
        using var folder = await ExtractAsync(version, "windows-keys.zip");
        var site = Read<Stored>(version, "windows-keys.json");
        var file = Assert.Single(
            Directory.EnumerateFiles(folder[""], "key-*.xml", SearchOption.AllDirectories)
        );
        var stored = await File.ReadAllTextAsync(file, Deadline.Token);
        Assert.DoesNotContain("<masterKey", stored);
        var dpapi = new DpapiStandIn();
        using var host = Build(site, new(folder[""]) { Protection = new(dpapi, dpapi) });

        await host.StartAsync(Deadline.Token).Within("it starts");

        Assert.Equal(site.Root, host.Services.GetDataProtector("orders").Unprotect(site.Payload));
        await host.StopAsync(Deadline.Token).Within("it stops");
        Assert.Equal(stored, await File.ReadAllTextAsync(file, Deadline.Token));
    }

    private static async Task<Folder> ExtractAsync(string version, string archive)
    {
        var folder = new Folder();
        await ZipFile.ExtractToDirectoryAsync(
            ReleasedFiles.PathOf(version, archive),
            folder[""],
            Deadline.Token
        );
        return folder;
    }

    private static T Read<T>(string version, string name) =>
        JsonSerializer.Deserialize<T>(
            File.ReadAllText(ReleasedFiles.PathOf(version, name)),
            JsonSerializerOptions.Web
        )!;

    private static IHost Build(Stored deployment, DefaultFolder defaultFolder)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new()
            {
                ApplicationName = "Shop",
                EnvironmentName = deployment.Environment,
                Args = deployment.Settings,
            }
        );
        builder.Environment.ContentRootPath = deployment.Root;
        builder.Services.AddSingleton(defaultFolder);
        builder.Services.AddDataProtection().PersistKeysToSwim();
        return builder.Build();
    }

    /// <summary>A deployment, and the payload in which it has protected the path of its content root.</summary>
    private sealed record Stored(string Environment, string Root, string[] Settings, string Payload);
}
