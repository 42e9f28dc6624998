using System.Text;
using Microsoft.Extensions.Time.Testing;
using Swim.Web.DataProtection;

namespace Swim.Web.Tests.DataProtection;

/// <summary>The rules of the key ring, without hosts or sockets.</summary>
public sealed class KeyRingLogicTests
{
    private const string Dates =
        "<creationDate>2026-01-01T00:00:00Z</creationDate><activationDate>2026-01-01T00:00:00Z</activationDate><expirationDate>2026-04-01T00:00:00Z</expirationDate>";

    [Theory]
    [InlineData(null)]
    [InlineData("<key")]
    [InlineData($"<key id='../../file'>{Dates}</key>")]
    [InlineData("<key id='0a0a0a0a-0000-0000-0000-000000000000'><creationDate>never</creationDate></key>")]
    [InlineData("<revocation><key id='*' /></revocation>")]
    [InlineData("<deletion id='*' />")]
    [InlineData("<xmlns:a />")]
    [InlineData("<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>")]
    public void A_malformed_entry_is_refused(string? xml) => Assert.Null(KeyRingEntry.Parse(xml));

    [Theory]
    [InlineData(KeyRingEntry.MaxDepth, true)]
    [InlineData(KeyRingEntry.MaxDepth + 2, false)]
    [InlineData(9_000, false)]
    public void A_deeply_nested_entry_is_refused(int depth, bool isRead)
    {
        var xml = string.Concat([.. Enumerable.Repeat("<a>", depth), .. Enumerable.Repeat("</a>", depth)]);

        Assert.Equal(isRead, KeyRingEntry.Parse(xml) is not null);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(60_000)]
    [Trait("Tier", "Slow")]
    public void Unknown_elements_leave_room_for_keys_and_revocations(int size)
    {
        var replica = new KeyRingReplica();
        var text = new string('x', size);
        var count = size < 100 ? KeyRingReplica.MaxEntries : 600;
        replica.Add(Enumerable.Range(0, count).Select(i => KeyRingEntry.Parse($"<n{i}>{text}</n{i}>")!));

        Assert.Equal(2, replica.Add([Key(Guid.NewGuid()), Revocation(Guid.NewGuid())]).Count);
        Assert.InRange(replica.Entries.Sum(entry => entry.Xml.Length), 1, KeyRingReplica.MaxCharacters / 3);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"format":1}""")]
    [InlineData("""{"format":1,"names":null,"entries":[]}""")]
    [InlineData("""{"format":1,"names":[null],"entries":[]}""")]
    [InlineData("""{"format":2,"names":[],"entries":[]}""")]
    public void A_malformed_message_is_refused(string json) =>
        Assert.Null(KeyRingMessage.Read(Encoding.UTF8.GetBytes(json)));

    [Theory]
    [InlineData("kdr")]
    [InlineData("krd")]
    [InlineData("dkr")]
    [InlineData("rdk")]
    public void A_deletion_replaces_a_key_and_its_revocation_in_any_order(string order)
    {
        var id = Guid.NewGuid();
        var entries = new Dictionary<char, KeyRingEntry>
        {
            ['k'] = Key(id),
            ['r'] = Revocation(id),
            ['d'] = KeyRingEntry.DeletionOf(id),
        };
        var replica = new KeyRingReplica();

        foreach (var letter in order)
        {
            replica.Add([entries[letter]]);
        }

        Assert.Equal(EntryKind.Deletion, Assert.Single(replica.Entries).Kind);
        Assert.Equal(0, replica.KeyCount);
    }

    [Fact]
    public void A_full_ring_refuses_keys_but_takes_revocations_and_sends_them_first()
    {
        var replica = new KeyRingReplica();
        replica.Add(Keys(KeyRingReplica.MaxKeys));
        var revocation = Revocation(Guid.NewGuid());

        Assert.Equal([revocation], replica.Add([Key(Guid.NewGuid()), revocation]));
        var message = replica.MessageFor([]);
        Assert.Equal(revocation.Xml, message.Entries[0]);
        Assert.InRange(message.Entries.Length, 2, KeyRingReplica.MaxKeys - 1);
    }

    [Fact]
    public void Lookups_are_shared_and_rationed_and_have_few_waiters()
    {
        var clock = new FakeTimeProvider();
        var budget = new LookupBudget(clock);
        var running = new TaskCompletionSource();
        var waiters = Enumerable
            .Range(0, 100)
            .Select(at => budget.TryEnter(() => at == 0 ? running.Task : Task.CompletedTask))
            .OfType<Task>()
            .ToList();
        Assert.Equal(Enumerable.Repeat(running.Task, LookupBudget.MaxWaiting), waiters);
        running.SetResult();
        waiters.ForEach(_ => budget.Leave([], []));

        Assert.Equal(LookupBudget.Burst - 1, CountLookups());
        clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(2, CountLookups());
        clock.Advance(TimeSpan.FromDays(1));
        Assert.Equal(LookupBudget.Burst, CountLookups());

        int CountLookups()
        {
            var count = 0;

            while (count < 100 && budget.TryEnter(() => Task.CompletedTask) is not null)
            {
                budget.Leave([], []);
                count++;
            }

            return count;
        }
    }

    private static KeyRingEntry Key(Guid id) =>
        KeyRingEntry.Parse($"<key id='{id}'>{Dates}<descriptor>{new string('x', 600)}</descriptor></key>")!;

    private static IEnumerable<KeyRingEntry> Keys(int count) =>
        Enumerable.Range(0, count).Select(_ => Key(Guid.NewGuid()));

    private static KeyRingEntry Revocation(Guid id) =>
        KeyRingEntry.Parse($"<revocation><key id='{id}' /></revocation>")!;
}
