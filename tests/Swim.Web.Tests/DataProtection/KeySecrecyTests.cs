using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Swim.Web.DataProtection;

namespace Swim.Web.Tests.DataProtection;

public sealed class KeySecrecyTests
{
    private static readonly string[] DashboardRoutes =
    [
        "status",
        "members",
        "events",
        "messages",
        "counters",
        "keys",
    ];

    [Theory]
    [InlineData(false, "Set Swim:KeysFile")]
    [InlineData(true, "Encryption is Accepted")]
    public async Task A_member_beyond_loopback_refuses_to_start_without_encryption(
        bool hasClusterKey,
        string advice
    )
    {
        var error = await Assert.ThrowsAsync<SwimStartException>(() =>
            LoginSite.StartAsync(new() { HasClusterKey = hasClusterKey, Swim = Expose })
        );

        Assert.Contains(advice, error.Message);

        // The member has no seeds, so it sends nothing.
        void Expose(SwimOptions options)
        {
            options.Bind = "0.0.0.0:0";
            options.Advertise = "127.0.0.1";

            if (hasClusterKey)
            {
                options.Encryption = SwimEncryption.Accepted;
            }
        }
    }

    [Theory]
    [InlineData(true, SwimEncryption.Required, true, "10.0.0.1", "10.0.0.1", "10.0.0.2", true)]
    [InlineData(true, SwimEncryption.Preferred, true, "10.0.0.1", "10.0.0.1", "10.0.0.2", true)]
    [InlineData(true, SwimEncryption.Accepted, true, "10.0.0.1", "10.0.0.1", "10.0.0.2", false)]
    [InlineData(true, SwimEncryption.Accepted, true, "127.0.0.1", "127.0.0.1", "10.0.0.2", false)]
    [InlineData(true, SwimEncryption.Required, false, "127.0.0.1", "127.0.0.1", "127.0.0.1", false)]
    [InlineData(false, SwimEncryption.Required, true, "::1", "::1", "::1", true)]
    [InlineData(false, SwimEncryption.Required, true, "127.0.0.1", "127.0.0.1", "10.0.0.2", false)]
    [InlineData(false, SwimEncryption.Required, true, "127.0.0.1", "10.0.0.1", "127.0.0.1", false)]
    public void Keys_travel_only_encrypted_or_within_the_machine(
        bool hasKeys,
        SwimEncryption encryption,
        bool hasMessages,
        string bound,
        string advertised,
        string peer,
        bool isAllowed
    )
    {
        var rule = new TransportRule(
            hasKeys,
            encryption,
            hasMessages,
            IPAddress.Parse(bound),
            IPAddress.Parse(advertised)
        );
        Assert.Equal(isAllowed, rule.Allows(IPAddress.Parse(peer)));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Only_instances_with_the_same_application_name_share_keys()
    {
        var name = $"a long name with blanks {new string('x', 100)}";
        var named = new SiteSetup { Protection = builder => builder.SetApplicationName(name) };
        await using var one = await LoginSite.StartAsync(named);
        await using var other = await LoginSite.StartAsync(new() { Seed = one });
        await using var two = await LoginSite.StartAsync(named with { Seed = one, Application = "Admin" });
        var login = await one.LogInAsync("ann");

        Assert.Equal("ann", await two.UserOfAsync(login));
        Assert.Equal("anonymous", await other.UserOfAsync(login));
        Assert.Empty(other.KeyIds.Intersect(one.KeyIds));
    }

    [Fact]
    public async Task Keys_appear_in_no_state_recording_log_or_dashboard()
    {
        // The recordings keep all payloads, and the cluster has no keys, so nothing is hidden.
        using var folder = new Folder();
        var setup = new SiteSetup
        {
            HasClusterKey = false,
            Protection = builder =>
                builder.Services.AddSwim(options =>
                    options.ConfigureNode = node => node with { RecordBroadcastPayloads = true }
                ),
            Swim = options => options.RecordingPath = folder[$"{Guid.NewGuid()}.swim"],
        };
        await using var one = await LoginSite.StartAsync(setup);
        await using var two = await LoginSite.StartAsync(
            setup with
            {
                Seed = one,
                Directory = folder["keys"],
            }
        );
        one.CreateKey();
        Assert.Equal("ann", await two.UserOfAsync(await one.LogInAsync("ann")));
        var seen = new List<byte[]>();

        foreach (var site in new[] { one, two })
        {
            foreach (var route in DashboardRoutes)
            {
                seen.Add(
                    Encoding.UTF8.GetBytes((await site.SendAsync(HttpMethod.Get, $"/swim/{route}")).Body)
                );
            }

            await site.DisposeAsync();
            seen.AddRange(
                site.Log.GetSnapshot()
                    .Select(entry => Encoding.UTF8.GetBytes($"{entry.Message} {entry.Exception}"))
            );
        }

        // A recording has all that a member gossips, which includes state, events and tags.
        var recordings = folder.Files.Select(name => File.ReadAllBytes(folder[name])).ToList();
        Assert.Contains(recordings, bytes => bytes.AsSpan().IndexOf("data-protection.Shop"u8) >= 0);
        var secrets = Directory
            .GetFiles(folder["keys"])
            .Select(file => XElement.Load(file).Descendants("value").Single().Value)
            .ToList();
        Assert.Equal(2, secrets.Count);

        foreach (var secret in secrets)
        {
            // JSON escapes the plus signs of Base64, so the test looks for the longest part without one.
            var text = Encoding.UTF8.GetBytes(secret.Split('+').MaxBy(part => part.Length)!);
            var raw = Convert.FromBase64String(secret);
            Assert.DoesNotContain(seen.Concat(recordings), bytes =>
                bytes.AsSpan().IndexOf(text) >= 0 || bytes.AsSpan().IndexOf(raw) >= 0
            );
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Keys_that_a_certificate_protects_stay_protected_and_a_wrong_certificate_is_a_hint()
    {
        using var folder = new Folder();
        using var right = CreateCertificate();
        using var wrong = CreateCertificate();
        var setup = new SiteSetup { Protection = builder => builder.ProtectKeysWithCertificate(right) };
        await using var one = await LoginSite.StartAsync(setup);
        await using var two = await LoginSite.StartAsync(setup with { Seed = one, Directory = folder[""] });
        var login = await one.LogInAsync("ann");

        Assert.Equal("ann", await two.UserOfAsync(login));
        Assert.DoesNotContain(
            "masterKey",
            await File.ReadAllTextAsync(folder[folder.Files.Single()], Deadline.Token)
        );

        await using var odd = await LoginSite.StartAsync(
            new() { Seed = one, Protection = builder => builder.ProtectKeysWithCertificate(wrong) }
        );

        for (var round = 0; round < 3; round++)
        {
            Assert.Equal("anonymous", await odd.UserOfAsync(await one.LogInAsync("ann")));
            await odd.LogInAsync("bob");
        }

        Assert.Contains("cannot be decrypted", Assert.Single(odd.Problems));

        // Neither instance makes a new key in response to the other's keys.
        Assert.Equal(2, one.KeyIds.Length);
    }

    [Fact]
    public async Task Unknown_key_ids_cause_a_bounded_number_of_calls()
    {
        await using var one = await LoginSite.StartAsync();
        await using var peer = await LoginSite.StartAsync(new() { Seed = one, Application = "Peer" });
        var calls = new CallCounter();
        using var subscription = peer
            .App.Services.GetRequiredService<ISwimMessenger>()
            .Subscribe("data-protection.Shop");
        _ = subscription.RunAsync(calls, Deadline.Token);
        await Deadline.UntilAsync(() => calls.Count >= 2, () => "the instance has sent its ring");
        var payload = one.Protector.Protect([1]);
        var before = calls.Count;
        var started = TimeProvider.System.GetTimestamp();

        for (var request = 0; request < 200; request++)
        {
            // The id of the key follows a header of four bytes.
            Guid.NewGuid().TryWriteBytes(payload.AsSpan(4));
            Assert.Throws<CryptographicException>(() => one.Protector.Unprotect(payload));
        }

        var seconds = (int)TimeProvider.System.GetElapsedTime(started).TotalSeconds + 1;
        Assert.InRange(calls.Count - before, 1, 2 * (LookupBudget.Burst + seconds));
    }

    internal static X509Certificate2 CreateCertificate()
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest(
            "CN=test",
            key,
            HashAlgorithmName.SHA256,
            RSASignaturePadding.Pkcs1
        );
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    /// <summary>Answers as an instance that keeps no key, so each exchange takes two calls.</summary>
    private sealed class CallCounter : IMessageHandler
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref _count);
            message.Reply(new KeyRingReplica().MessageFor(null).ToBytes());
            return ValueTask.CompletedTask;
        }
    }
}
