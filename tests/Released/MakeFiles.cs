#!/usr/bin/env dotnet
#:sdk Microsoft.NET.Sdk.Web
#:package Microsoft.Data.Sqlite
#:package Swim.Foca
#:package Swim.Web
#:property RestoreAdditionalProjectSources=$(ReleasedPackages)
#:property PublishAot=false
#:property AssemblyName=Swim.Compatibility.Tests
#:include Site.cs
#:include ../Swim.Compatibility.Tests/Files/DpapiStandIn.cs

// Writes the files that members of the newest release leave behind. README.md says how to run it.
// The program has the name of the test suite, because only that assembly may replace the encryption of the default key folder.

using System.Diagnostics.CodeAnalysis;
using System.IO.Compression;
using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Caching.Hybrid;
using Swim;
using Swim.Compatibility.Tests.Files;
using Swim.Foca;
using Swim.Host;
using Swim.Partitioning;
using Swim.Web.DataProtection;

// The steps below poll for what they wait for, so this deadline ends the program if one of them never finishes.
using var deadline = new Timer(
    _ => Environment.FailFast("The files were not written within five minutes."),
    null,
    TimeSpan.FromMinutes(5),
    Timeout.InfiniteTimeSpan
);

var folder = args[0];
Directory.CreateDirectory(folder);
var home = Directory.CreateTempSubdirectory().FullName;
Environment.SetEnvironmentVariable("HOME", home);
using var keys = new FileKeyProvider(Path.Combine(folder, "keys"));
keys.SaveKeys([SwimKey.Create(), SwimKey.Create()]);

var plain = new SwimNodeOptions
{
    BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
    Config = SwimConfig.Local(),
};
await RecordNodeAsync();
await RecordWithBoundAsync();
await RunJobAsync();
await RegisterSeedsAsync();
await RenewWitnessRowsAsync();
await ProtectAsync();
await ProtectInDefaultFolderAsync();
await ProtectAsOnWindowsAsync();
await RememberInDefaultFileAsync();
await RecordShortlyAsync("signed.swimrec", plain with { KeyProvider = keys, Signing = SwimSigning.Required });
await RecordShortlyAsync(
    "foca.swimrec",
    plain with
    {
        WireProtocol = FocaProtocol.ForNodes(FocaFormat.Postcard),
    }
);

// All that can happen to a member.
async Task RecordNodeAsync()
{
    var node = Start(
        plain with
        {
            Name = "web-1",
            Tags = new Dictionary<string, string> { ["zone"] = "eu-1" },
            RecordingPath = Path.Combine(folder, "node.swimrec"),
            MembersPath = Path.Combine(folder, "members"),
        }
    );
    var others = Enumerable
        .Range(0, 4)
        .Select(_ => Start(plain with { LeaveOnDispose = false }, node))
        .ToList();
    await SeesAsync(node, 4);

    await node.PublishAsync("deploy", "1.2.0"u8.ToArray());
    await node.SetStateAsync("color", "blue"u8.ToArray());
    await others[0].SetStateAsync("color", "green"u8.ToArray());
    await node.SetStateAsync("offer", "brief", TimeSpan.FromMilliseconds(500));
    await others[0].SetStateAsync("lease", "long", TimeSpan.FromHours(1));
    await node.RemoveStateAsync("color");
    await others[0].UpdateTagsAsync(new Dictionary<string, string> { ["zone"] = "eu-2" });
    await node.BroadcastAsync(new byte[] { 1, 1, 7 });
    await others[1].BroadcastAsync(new byte[] { 1, 2, 8 });

    await foreach (var answer in node.QueryAsync("ping", timeout: TimeSpan.FromSeconds(1)))
    {
        Console.WriteLine($"{answer.Member} answers");
    }

    await others[3].DisposeAsync();
    await SeesAsync(node, 3);
    await others[2].LeaveAsync();
    await SeesAsync(node, 2);
    await node.SetConfigAsync(plain.Config with { MaxTransmissions = 5 });
    await node.LeaveAsync();
    await node.RejoinAsync();
    await SeesAsync(node, 2);
    await node.DisposeAsync();
    await Task.WhenAll(others.Select(other => other.DisposeAsync().AsTask()));
}

// Two parts, the later of which begins with a checkpoint, and the contents of broadcasts.
async Task RecordWithBoundAsync()
{
    var path = Path.Combine(folder, "bounded.swimrec");
    await using var node = Start(
        plain with
        {
            Name = "web-1",
            RecordingPath = path,
            RecordingMaxBytes = 65_536,
            RecordBroadcastPayloads = true,
        }
    );
    await using var other = Start(plain with { Name = "web-2" }, node);
    await using var crashing = Start(plain with { LeaveOnDispose = false }, node);
    await using var leaving = Start(plain, node);
    await SeesAsync(node, 3);
    await node.SetStateAsync("color", "green"u8.ToArray());
    await node.PublishAsync("deploy", "1.2.0"u8.ToArray());
    await leaving.LeaveAsync();
    await crashing.DisposeAsync();
    await SeesAsync(node, 1);

    for (byte version = 1; !File.Exists($"{path}.1"); version++)
    {
        byte[] item = [1, version, .. new byte[200]];
        await node.BroadcastAsync(item);
    }

    await node.SetStateAsync("color", "blue"u8.ToArray());
    await ProbesAsync(node);
    await other.LeaveAsync();
    await SeesAsync(node, 0);
}

// A scheduled job runs once, and saves the time of that run.
async Task RunJobAsync()
{
    await using var node = Start(plain);
    using var stop = new CancellationTokenSource();
    var options = new ClusterJobOptions
    {
        Name = "report",
        Schedule = "1s",
        SettleTime = TimeSpan.FromMilliseconds(100),
        LastRunFile = Path.Combine(folder, "last-run"),
    };
    var job = ClusterJob.RunAsync(node, _ => Task.CompletedTask, options, null, stop.Token);

    while (ClusterJob.LastRunOf(node, "report") is null)
    {
        await Task.Delay(10);
    }

    await stop.CancelAsync();
    await job;
}

// Two members write their rows. The table is copied while they run, because each deletes its row when it stops.
async Task RegisterSeedsAsync()
{
    var database = $"Data Source={Path.GetTempFileName()}";
    using var first = await StartServiceAsync(AddSeeds);
    using var second = await StartServiceAsync(AddSeeds);
    await second.Services.GetRequiredService<ISwimCluster>().WaitUntilActiveAsync();

    await using var connection = new SqliteConnection(database);
    await connection.OpenAsync();

    // The name of this machine does not belong in the repository.
    await using var copy = new SqliteCommand(
        "UPDATE swim_seeds SET machine = 'web'; VACUUM INTO @path",
        connection
    );
    copy.Parameters.AddWithValue("@path", Path.Combine(folder, "seeds.sqlite"));
    await copy.ExecuteNonQueryAsync();
    await second.StopAsync();
    await first.StopAsync();

    void AddSeeds(IServiceCollection services) =>
        services
            .AddSwim(options => options.ClusterName = "orders")
            .AddDatabaseSeeds(SqliteFactory.Instance, database, options =>
                options.Lifetime = TimeSpan.FromHours(1)
            );
}

// Two members that never meet renew their rows. The first marks a job, and counts three removals from its cache. The table is copied
// while they run, because a member withdraws its marks when it stops.
async Task RenewWitnessRowsAsync()
{
    var database = $"Data Source={Path.GetTempFileName()}";
    using var first = await StartServiceAsync(AddWitness);
    using var second = await StartServiceAsync(AddWitness);

    foreach (var key in new[] { "tea", "milk", "sugar" })
    {
        await first.Services.GetRequiredService<HybridCache>().RemoveAsync(key);
    }

    await using var connection = new SqliteConnection(database);
    await connection.OpenAsync();
    await using var exists = new SqliteCommand(
        "SELECT count(*) = 1 FROM sqlite_master WHERE type = 'table'",
        connection
    );
    await using var renewed = new SqliteCommand(
        "SELECT count(*) = 4 AND sum(removals) = 6 AND count(DISTINCT winner) = 3 FROM swim_witness WHERE renewals >= 2",
        connection
    );

    while (await exists.ExecuteScalarAsync() is not 1L || await renewed.ExecuteScalarAsync() is not 1L)
    {
        await Task.Delay(100);
    }

    await using var copy = new SqliteCommand("VACUUM INTO @path", connection);
    copy.Parameters.AddWithValue("@path", Path.Combine(folder, "witness.sqlite"));
    await copy.ExecuteNonQueryAsync();
    await second.StopAsync();
    await first.StopAsync();

    void AddWitness(IServiceCollection services) =>
        services
            .AddSwim(options => options.ClusterName = "orders")
            .AddClusterCache()
            .AddClusterLeader("report")
            .AddDatabaseWitness(SqliteFactory.Instance, database);
}

// Each of four keys protects a text. Then one key is revoked and one is deleted, and the file of the deleted one is kept apart.
async Task ProtectAsync()
{
    var directory = Directory.CreateDirectory(Path.Combine(folder, "key-ring"));
    using var host = await StartServiceAsync(services =>
        services.AddDataProtection().PersistKeysToSwim(directory)
    );
    var manager = (XmlKeyManager)host.Services.GetRequiredService<IKeyManager>();
    var protector = host.Services.GetDataProtector("orders");
    var payloads = new Dictionary<string, string>();
    var keyIds = new Dictionary<string, Guid>();

    foreach (var text in new[] { "earlier", "revoked", "deleted", "current" })
    {
        keyIds[text] = manager.CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90)).KeyId;

        // A payload begins with four fixed bytes and the id of its key. A new key is used after a moment.
        while (new Guid(protector.Protect([0]).AsSpan(4, 16)) != keyIds[text])
        {
            await Task.Delay(10);
        }

        payloads[text] = protector.Protect(text);
    }

    var deleted = directory.GetFiles($"*{keyIds["deleted"]}.xml").Single();
    deleted.CopyTo(Path.Combine(folder, "deleted-key.xml"));
    manager.RevokeKey(keyIds["revoked"], "It has leaked.");
    manager.DeleteKeys(key => key.KeyId == keyIds["deleted"]);
    await host.StopAsync();
    await WriteJsonAsync("protected.json", payloads);
}

// Four deployments of one program each protect a text without naming a directory. Then a fifth is refused, because it runs beside the
// first with the same name and key. The folder is archived while the first runs, so it has the note that a crash leaves behind.
async Task ProtectInDefaultFolderAsync()
{
    Site[] sites =
    [
        Site.Of("Production", "/srv/shop", "swim", SwimKey.Create().Reveal()),
        Site.Of("Staging", "/srv/staging", "staging", SwimKey.Create().Reveal()),
        Site.Of("Production", "/srv/demo", "demo", SwimKey.Create().Reveal()),
        Site.Of("Development", "/src/shop", "swim", ""),
    ];
    var stored = new List<Site>();

    foreach (var site in sites)
    {
        stored.Add(await site.ProtectAsync());
    }

    using var owner = sites[0].Build();
    await owner.StartAsync();
    var copy = sites[0] with { Root = "/srv/copy" };

    try
    {
        await copy.ProtectAsync();
        throw new InvalidOperationException("The second site has started.");
    }
    catch (SwimStartException refusal)
    {
        Console.WriteLine(refusal.Message);
    }

    await ArchiveAsync(Path.Combine(home, ".aspnet", "DataProtection-Keys"), "default-keys", stored);
    await WriteJsonAsync("refused-site.json", copy);
    await owner.StopAsync();
}

// The default folder in the form that it has on Windows, with a stand-in for DPAPI.
async Task ProtectAsOnWindowsAsync()
{
    var profile = Path.Combine(home, "windows");
    var dpapi = new DpapiStandIn();
    var site = Site.Of("Production", "/srv/shop", "swim", SwimKey.Create().Reveal());
    var stored = await site.ProtectAsync(new DefaultFolder(profile) { Protection = new(dpapi, dpapi) });
    await ArchiveAsync(profile, "windows-keys", stored);
}

// A key folder is stored as an archive, because its paths are too long for a checkout on Windows.
async Task ArchiveAsync(string keyFolder, string name, object sites)
{
    await ZipFile.CreateFromDirectoryAsync(keyFolder, Path.Combine(folder, $"{name}.zip"));
    await WriteJsonAsync($"{name}.json", sites);
}

Task WriteJsonAsync(string name, object value) =>
    File.WriteAllTextAsync(
        Path.Combine(folder, name),
        JsonSerializer.Serialize(
            value,
            new JsonSerializerOptions(JsonSerializerOptions.Web) { WriteIndented = true }
        ) + "\n"
    );

// A service that names no members file sees one of its seeds leave, and stops while another seed runs. Only a service with a fixed port
// that is not bound to loopback keeps the default file.
async Task RememberInDefaultFileAsync()
{
    Environment.SetEnvironmentVariable("STATE_DIRECTORY", Path.Combine(folder, "state"));
    var options = plain with { ClusterName = "orders", KeyProvider = keys };
    await using var staying = Start(options with { BindEndPoint = new(IPAddress.Loopback, 17947) });
    await using var leaving = Start(options with { BindEndPoint = new(IPAddress.Loopback, 17948) }, staying);
    var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
        new()
        {
            Args =
            [
                "Swim:Bind=0.0.0.0:17946",
                "Swim:Advertise=127.0.0.1",
                "Swim:ClusterName=orders",
                $"Swim:KeysFile={Path.Combine(folder, "keys")}",
                "Swim:Seeds=127.0.0.1:17947,127.0.0.1:17948",
            ],
        }
    );
    builder.Services.AddSwim();
    using var host = builder.Build();
    await host.StartAsync();
    await host.Services.GetRequiredService<ISwimCluster>().WaitWhileJoiningAsync();
    await SeesAsync(leaving, 2);
    await leaving.LeaveAsync();
    var path = Path.Combine(folder, "state", "swim", "members-0.0.0.0-17946");

    while (!File.Exists(path) || !File.ReadLines(path).Contains("# left 127.0.0.1:17948"))
    {
        await Task.Delay(10);
    }

    await host.StopAsync();
}

static async Task<IHost> StartServiceAsync(Action<IServiceCollection> add)
{
    var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
        new()
        {
            ApplicationName = "Shop",
            Args = ["Swim:Bind=127.0.0.1:0", "Swim:AcknowledgedChecks=no-key,no-seeds"],
        }
    );

    // A path of this machine does not belong in the notes of the key directory.
    builder.Environment.ContentRootPath = "/srv/shop";
    add(builder.Services);
    var host = builder.Build();
    await host.StartAsync();
    return host;
}

async Task RecordShortlyAsync(string name, SwimNodeOptions options)
{
    await using var node = Start(options with { RecordingPath = Path.Combine(folder, name) });
    await using var other = Start(options, node);
    await SeesAsync(node, 1);
    await node.BroadcastAsync(new byte[] { 1, 1, 7 });
    await ProbesAsync(node);
    await other.LeaveAsync();
    await SeesAsync(node, 0);
}

static SwimNode Start(SwimNodeOptions options, SwimNode? seed = null) =>
    SwimNode.Start(
        options with
        {
            Seeds = seed is null ? [] : [SeedAddress.Parse($"{seed.LocalEndPoint}")],
        },
        new Store()
    );

static async Task SeesAsync(SwimNode node, int others)
{
    while (node.Members.Count != others)
    {
        await Task.Delay(10);
    }
}

static async Task ProbesAsync(SwimNode node)
{
    var before = node.Statistics.ProbesAnswered;

    while (node.Statistics.ProbesAnswered < before + 10)
    {
        await Task.Delay(10);
    }
}

/// <summary>The name of an entry, and its version.</summary>
internal sealed record EntryKey(byte Name, byte Version) : IInvalidates<EntryKey>
{
    public bool Invalidates(EntryKey other) => Name == other.Name;
}

/// <summary>Keeps the latest version of each entry.</summary>
internal sealed class Store : IBroadcastHandler<NodeIdentity, EntryKey>
{
    private readonly Dictionary<byte, byte> _versions = [];

    public BroadcastVerdict Receive(
        ReadOnlySpan<byte> data,
        bool isLocal,
        NodeIdentity sender,
        [MaybeNull] out EntryKey key
    )
    {
        key = new EntryKey(data[0], data[1]);

        if (_versions.TryGetValue(key.Name, out var known) && known >= key.Version)
        {
            return BroadcastVerdict.Stale;
        }

        _versions[key.Name] = key.Version;
        return BroadcastVerdict.Fresh;
    }
}
