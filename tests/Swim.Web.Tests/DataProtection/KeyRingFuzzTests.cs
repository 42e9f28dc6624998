using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Web.DataProtection;

namespace Swim.Web.Tests.DataProtection;

/// <summary>Damaged entries, calls and replies of the key ring.</summary>
[Trait("Tier", "Slow")]
public sealed class KeyRingFuzzTests
{
    private const string Topic = "data-protection.Shop";

    private static readonly string[] Values =
    [
        "",
        " ",
        "\r\n\t",
        "*",
        "../../file",
        "true",
        "0001-01-01T00:00:00Z",
        "0001-01-01T00:00:00+14:00",
        "9999-12-31T23:59:59.9999999Z",
        "9999-12-31T23:59:59-14:00",
        "2020-01-01",
        "00000000-0000-0000-0000-000000000000",
        "System.Object",
        new('x', 40_000),
    ];

    [Fact]
    public void Any_text_is_refused_or_is_an_entry_that_keeps_its_name_on_the_wire_and_on_disk() =>
        RandomRuns.Play(1, 10, seed =>
        {
            var random = new Random(seed);
            using var folder = new Folder();
            var replica = new KeyRingReplica();

            for (var i = 0; i < 100; i++)
            {
                var text = DamagedEntry(random);
                var before = GC.GetAllocatedBytesForCurrentThread();
                var entry = KeyRingEntry.Parse(text);
                Assert.InRange(
                    GC.GetAllocatedBytesForCurrentThread() - before,
                    0,
                    (1 << 20) + (200L * text.Length)
                );
                replica.Add(entry is null ? [] : [entry]);
            }

            var sent = KeyRingMessage.Read(replica.MessageFor([]).ToBytes())!.Entries;
            Assert.All(sent, xml => Assert.True(replica.Covers(KeyRingEntry.Parse(xml)!), xml));

            var directory = new KeyDirectory(new(folder[""]), NullLogger.Instance);
            directory.Write(replica.Entries, []);
            Assert.Equal(Texts(replica.Entries), Texts(directory.Read().Select(one => one.Entry)));
            var bytes = folder.Files.Sum(name => new FileInfo(folder[name]).Length);
            Assert.InRange(bytes, 0, 3L * replica.Entries.Sum(entry => entry.Xml.Length));

            // ASP.NET Core's own repository can still read the directory.
            var plain = new ServiceCollection().AddDataProtection().PersistKeysToFileSystem(new(folder[""]));
            using var services = plain.Services.BuildServiceProvider();
            Assert.Equal(replica.KeyCount, services.GetRequiredService<IKeyManager>().GetAllKeys().Count);
        });

    [Fact]
    public Task After_any_calls_and_replies_logins_work_and_keys_are_shared_and_saved() =>
        RandomRuns.PlayAsync(1, 2, async seed =>
        {
            using var folder = new Folder();
            await using var one = await LoginSite.StartAsync(new() { Directory = folder["one"] });
            await SendDamageAsync(one, new Random(seed));

            await using var two = await LoginSite.StartAsync(new() { Seed = one, Directory = folder["two"] });
            var made = one.CreateKey();

            Assert.Equal("ann", await two.UserOfAsync(await one.LogInAsync("ann")));
            Assert.Equal("bob", await one.UserOfAsync(await two.LogInAsync("bob")));
            await Deadline.UntilAsync(
                () => File.Exists(folder[$"two/key-{made}.xml"]),
                () => "the new key is saved"
            );
            Assert.DoesNotContain(one.Problems.Concat(two.Problems), text =>
                text.Contains("cannot be saved")
            );
        });

    private static IEnumerable<string> Texts(IEnumerable<KeyRingEntry> entries) =>
        entries.Select(entry => $"{entry.Name} {entry.Xml}").Order(StringComparer.Ordinal);

    /// <summary>Plays an instance whose calls and replies are damaged. Each entry that the site accepts makes the site call again.</summary>
    private static async Task SendDamageAsync(LoginSite site, Random random)
    {
        await using var faulty = await LoginSite.StartAsync(new() { Seed = site, Application = "Faulty" });
        var messenger = faulty.Services.GetRequiredService<ISwimMessenger>();
        var calls = Enumerable.Range(0, 60).Select(_ => DamagedMessage(random)).ToList();
        var replies = new Replies([.. Enumerable.Range(0, 60).Select(_ => DamagedMessage(random))]);
        using var subscription = messenger.Subscribe(Topic);
        _ = subscription.RunAsync(replies, Deadline.Token);
        await Deadline.UntilAsync(() => replies.Count > 0, () => "the site has called");

        foreach (var call in calls)
        {
            try
            {
                var reply = await messenger.CallAsync(
                    site.Cluster.Identity,
                    Topic,
                    call,
                    cancellationToken: Deadline.Token
                );
                Assert.NotNull(KeyRingMessage.Read(reply.Span));
            }
            catch (SwimMessageException exception)
                when (exception.Message.Contains("cannot read the message"))
            {
                Assert.Null(KeyRingMessage.Read(call));
            }
        }
    }

    private static byte[] DamagedMessage(Random random)
    {
        var message = new KeyRingMessage
        {
            Format = KeyRingMessage.CurrentFormat,
            Names = [.. Enumerable.Range(0, random.Next(3)).Select(_ => $"key-{IdOf(random)}")],
            Entries = [.. Enumerable.Range(0, random.Next(4)).Select(_ => DamagedEntry(random))],
        };
        var bytes = Damage.Of(message.ToBytes(), random, changes: random.Next(3));

        // To revoke all keys up to a future date is a valid order, and stops all logins without Swim too.
        var entries = KeyRingMessage.Read(bytes)?.Entries.Select(KeyRingEntry.Parse).OfType<KeyRingEntry>()
            ?? [];
        return KeyRingEntry.RevokedBefore(entries).Year > 2020 ? DamagedMessage(random) : bytes;
    }

    private static string DamagedEntry(Random random)
    {
        var root = XElement.Parse(ValidEntry(random));

        for (var changes = random.Next(3); changes > 0; changes--)
        {
            Change(random.GetItems([.. root.DescendantsAndSelf()], 1)[0], random);
        }

        var text = root.ToString(random.Next(2) == 0 ? SaveOptions.None : SaveOptions.DisableFormatting);
        return random.Next(4) > 0
            ? text
            : Encoding.UTF8.GetString(Damage.Of(Encoding.UTF8.GetBytes(text), random, 1));
    }

    private static void Change(XElement element, Random random)
    {
        var value = Values[random.Next(Values.Length)];

        switch (random.Next(7))
        {
            case 0 when element.HasAttributes:
                random
                    .GetItems([.. element.Attributes().Where(one => !one.IsNamespaceDeclaration)], 1)[0]
                    .Value = value;
                break;
            case 1 when element.Parent is not null:
                element.Remove();
                break;
            case 2 when element.Parent is not null:
                element.AddBeforeSelf(new XElement(element.Name, value));
                break;
            case 3:
                element.Add(
                    Enumerable
                        .Range(0, 1 << random.Next(7))
                        .Aggregate(new XElement("a"), (inner, _) => new("a", inner))
                );
                break;
            case 4:
                element.Add(random.Next(2) == 0 ? new XCData(value) : new XComment(value));
                break;
            default:
                element.Value = value;
                break;
        }
    }

    // There are few ids, so that keys, revocations and deletions often have the same id.
    private static Guid IdOf(Random random) => new(random.Next(100), 0, 0, new byte[8]);

    private static string ValidEntry(Random random) =>
        random.Next(8) switch
        {
            0 => KeyRingEntry.DeletionOf(IdOf(random)).Xml,
            1 => KeyRingEntry.RevocationOf(IdOf(random), DateTimeOffset.UnixEpoch).Xml,
            2 =>
                "<revocation version='1'><revocationDate>2010-01-01T00:00:00Z</revocationDate><key id='*' /></revocation>",
            3 => $"<note id='{IdOf(random)}'><line>text</line></note>",
            _ => $"""
                <key id="{IdOf(random)}" version="1">
                  <creationDate>2025-01-01T00:00:00Z</creationDate>
                  <activationDate>2025-01-01T00:00:00Z</activationDate>
                  <expirationDate>2125-01-01T00:00:00Z</expirationDate>
                  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection">
                    <descriptor>
                      <encryption algorithm="AES_256_CBC" />
                      <validation algorithm="HMACSHA256" />
                      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
                        <value>{Convert.ToBase64String(new byte[64])}</value>
                      </masterKey>
                    </descriptor>
                  </descriptor>
                </key>
                """,
        };

    private sealed class Replies(byte[][] payloads) : IMessageHandler
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken)
        {
            message.Reply(payloads[Interlocked.Increment(ref _count) % payloads.Length]);
            return ValueTask.CompletedTask;
        }
    }
}
