using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Compatibility.Tests.Files;

/// <summary>
/// Tests the directory in which a release kept its Data Protection keys, and the texts that the release protected. Each text says what became of its
/// key.
/// </summary>
public sealed class KeyRingTests
{
    public static TheoryData<string> Versions => [.. Releases.From(Releases.V698)];

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task What_the_release_protected_is_readable_unless_it_revoked_or_deleted_the_key(
        string version
    )
    {
        using var folder = new Folder();
        var directory = Directory.CreateDirectory(folder["key-ring"]);
        var released = ReleasedFiles.PathOf(version, "key-ring");

        foreach (var file in Directory.EnumerateFiles(released, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(directory.FullName, Path.GetRelativePath(released, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        // With the file of the deleted key back in place, only the record of its deletion keeps it from being used.
        File.Copy(
            ReleasedFiles.PathOf(version, "deleted-key.xml"),
            Path.Combine(directory.FullName, "key-restored.xml")
        );

        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { ApplicationName = "Shop", Args = ReleasedFiles.Alone }
        );
        builder.Services.AddDataProtection().PersistKeysToSwim(directory);
        using var host = builder.Build();
        await host.StartAsync(Deadline.Token).Within("it starts");

        var protector = host.Services.GetDataProtector("orders");
        var json = await File.ReadAllTextAsync(
            ReleasedFiles.PathOf(version, "protected.json"),
            Deadline.Token
        );
        var payloads = JsonSerializer.Deserialize<Dictionary<string, string>>(json)!;
        Assert.Equal("earlier", protector.Unprotect(payloads["earlier"]));
        Assert.Equal("current", protector.Unprotect(payloads["current"]));
        Assert.Contains("revoked", RefusalOf(payloads["revoked"]));
        Assert.Contains("not found", RefusalOf(payloads["deleted"]));
        await host.StopAsync(Deadline.Token).Within("it stops");

        string RefusalOf(string payload) =>
            Assert.Throws<CryptographicException>(() => protector.Unprotect(payload)).Message;
    }
}
