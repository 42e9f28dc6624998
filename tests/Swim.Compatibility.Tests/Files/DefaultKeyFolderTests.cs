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

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Each_deployment_reads_what_it_protected_with_the_release_and_nothing_of_the_others(
        string version
    )
    {
        using var folder = new Folder();
        var archive = ReleasedFiles.PathOf(version, "default-keys.zip");
        await ZipFile.ExtractToDirectoryAsync(archive, folder[""], Deadline.Token);
        var json = await File.ReadAllTextAsync(
            ReleasedFiles.PathOf(version, "default-keys.json"),
            Deadline.Token
        );
        var deployments = JsonSerializer.Deserialize<Stored[]>(json, JsonSerializerOptions.Web)!;
        Assert.Equal(4, deployments.Length);

        foreach (var own in deployments)
        {
            using var host = Build(own, folder[""]);
            await host.StartAsync(Deadline.Token).Within("it starts");
            var protector = host.Services.GetDataProtector("orders");

            Assert.Equal(own.Root, protector.Unprotect(own.Payload));
            Assert.All(deployments.Where(other => other != own), other =>
                Assert.Throws<CryptographicException>(() => protector.Unprotect(other.Payload))
            );
            await host.StopAsync(Deadline.Token).Within("it stops");
        }
    }

    private static IHost Build(Stored deployment, string defaultFolder)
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
        builder.Services.AddSingleton(new DefaultFolder(defaultFolder));
        builder.Services.AddDataProtection().PersistKeysToSwim();
        return builder.Build();
    }

    /// <summary>A deployment, and the payload in which it has protected the path of its content root.</summary>
    private sealed record Stored(string Environment, string Root, string[] Settings, string Payload);
}
