using System.Net;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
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
    [InlineData("<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>")]
    public void A_malformed_entry_is_refused(string? xml) => Assert.Null(KeyRingEntry.Parse(xml));

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"format":1}""")]
    [InlineData("""{"format":1,"names":null,"entries":[]}""")]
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
        waiters.ForEach(_ => budget.Leave());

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
                budget.Leave();
                count++;
            }

            return count;
        }
    }

    [Fact]
    public async Task Rings_that_need_several_messages_become_equal_and_then_nothing_is_sent()
    {
        var (one, two) = Pair("127.0.0.1");
        one.Store.Add(Keys(900));
        two.Store.Add(Keys(900));

        Assert.True(await one.Exchange.Share().Single().Within("the exchange"));
        Assert.Equal([1800, 1800], [one.Store.Replica.KeyCount, two.Store.Replica.KeyCount]);

        await one.Exchange.Share().Single().Within("the confirmation");
        var calls = one.Calls;
        await one.Exchange.Share().Single().Within("nothing");
        Assert.Equal(calls, one.Calls);
    }

    [Fact]
    public async Task An_exchange_with_a_full_ring_ends_and_is_reported()
    {
        var (one, two) = Pair("127.0.0.1");
        one.Store.Add(Keys(1));
        two.Store.Add(Keys(KeyRingReplica.MaxKeys));

        Assert.False(await one.Exchange.Share().Single().Within("the exchange"));
        Assert.InRange(one.Calls, 2, 20);
        Assert.Contains("at most 2000 keys", Assert.Single(one.Hints).Value);
    }

    [Fact]
    public async Task An_unknown_key_is_fetched_from_an_instance_that_had_confirmed_the_ring()
    {
        var (one, two) = Pair("127.0.0.1");
        await one.Exchange.Share().Single().Within("the exchange");
        var id = Guid.NewGuid();
        two.Store.Add([Key(id)]);

        await Task.Run(() => one.Waits.ForKey(id), Deadline.Token).Within("the lookup");

        Assert.True(one.Store.Replica.Knows(id));
    }

    [Fact]
    public async Task Lookups_that_have_ended_leave_room_for_later_ones()
    {
        var (one, two) = Pair("127.0.0.1");

        for (var lookup = 0; lookup <= LookupBudget.MaxWaiting; lookup++)
        {
            await Task.Run(() => one.Waits.ForKey(Guid.NewGuid()), Deadline.Token).Within("a vain lookup");
            one.Clock.Advance(TimeSpan.FromSeconds(1));
        }

        var id = Guid.NewGuid();
        two.Store.Add([Key(id)]);
        await Task.Run(() => one.Waits.ForKey(id), Deadline.Token).Within("the lookup");

        Assert.True(one.Store.Replica.Knows(id));
    }

    [Fact]
    public async Task Only_just_after_its_start_an_instance_waits_for_the_key_of_one_that_it_does_not_know()
    {
        var (one, _) = Pair("127.0.0.1");
        var id = Guid.NewGuid();
        one.Waits.ExpectNewcomers();

        var waiting = Task.Run(() => one.Waits.ForKey(id), Deadline.Token);
        await Deadline.UntilAsync(
            () => one.Exchange.CountConfirmations() == (1, 1),
            () => "the known instance answers"
        );
        await Task.WhenAny(waiting, Task.Delay(TimeSpan.FromMilliseconds(100), Deadline.Token));
        Assert.False(waiting.IsCompleted);
        one.Store.Add([Key(id)]);
        await waiting.Within("the wait ends with the key");

        one.Clock.Advance(TimeSpan.FromSeconds(10));
        await Task.Run(() => one.Waits.ForKey(Guid.NewGuid()), Deadline.Token)
            .Within("a later lookup ends with its answers");
    }

    [Fact]
    public async Task A_failed_exchange_is_repeated_and_is_a_hint_while_it_keeps_failing()
    {
        var (one, two) = Pair("127.0.0.1");
        one.Store.Add(Keys(1));
        one.IsCutOff = true;
        await one.Exchange.Share().Single().Within("the first failure");
        Assert.Empty(one.Hints);

        one.Clock.Advance(TimeSpan.FromSeconds(30));
        await one.Exchange.Share().Single().Within("the second failure");
        Assert.Single(one.Hints);

        one.IsCutOff = false;
        Assert.True(await one.Exchange.Share().Single().Within("the exchange"));
        Assert.Empty(one.Hints);
        Assert.Equal(1, two.Store.Replica.KeyCount);
    }

    [Fact]
    public async Task A_member_without_cluster_keys_neither_calls_nor_answers_one_beyond_loopback()
    {
        var (one, far) = Pair("192.0.2.1");
        one.Store.Add(Keys(1));
        far.Store.Add(Keys(1));

        Assert.False(await one.Exchange.Share().Single().Within("the refusal"));
        Assert.False(await far.Exchange.Share().Single().Within("the refused call"));

        Assert.Equal(0, one.Calls);
        Assert.Equal(1, far.Calls);
        Assert.Equal([1, 1], [one.Store.Replica.KeyCount, far.Store.Replica.KeyCount]);
        Assert.Contains("not on loopback", Assert.Single(one.Hints).Value);
    }

    private static KeyRingEntry Key(Guid id) =>
        KeyRingEntry.Parse($"<key id='{id}'>{Dates}<descriptor>{new string('x', 600)}</descriptor></key>")!;

    private static IEnumerable<KeyRingEntry> Keys(int count) =>
        Enumerable.Range(0, count).Select(_ => Key(Guid.NewGuid()));

    private static KeyRingEntry Revocation(Guid id) =>
        KeyRingEntry.Parse($"<revocation><key id='{id}' /></revocation>")!;

    private static (Instance, Instance) Pair(string secondAddress)
    {
        var one = new Instance(new IPEndPoint(IPAddress.Loopback, 1));
        var two = new Instance(new IPEndPoint(IPAddress.Parse(secondAddress), 2));
        one.Other = two;
        two.Other = one;
        return (one, two);
    }

    /// <summary>An exchange whose calls go straight to the other one of its pair.</summary>
    private sealed class Instance : ISwimMessenger
    {
        public Instance(IPEndPoint endPoint)
        {
            Identity = new NodeIdentity(endPoint, 1);
            var problems = new KeyRingProblems(SetHint, NullLogger.Instance);
            Store = new KeyRingStore(null, problems);
            Exchange = new KeyRingExchange("Shop", this, Store, problems, Clock, NullLogger.Instance);
            Waits = new KeyRingWaits(Store, Exchange, _ => true, Clock);
            Exchange.Open(
                new(false, SwimEncryption.Required, true, IPAddress.Loopback, IPAddress.Loopback),
                () => Identity
            );
        }

        public NodeIdentity Identity { get; }
        public KeyRingStore Store { get; }
        public KeyRingExchange Exchange { get; }
        public KeyRingWaits Waits { get; }
        public FakeTimeProvider Clock { get; } = new();
        public Dictionary<string, string> Hints { get; } = [];
        public Instance? Other { get; set; }
        public bool IsCutOff { get; set; }
        public int Calls { get; private set; }

        public IReadOnlyList<NodeIdentity> GetReceivers(string name) => [Identity, Other!.Identity];

        public Task<ReadOnlyMemory<byte>> CallAsync(
            MessageTarget target,
            string name,
            ReadOnlyMemory<byte> payload,
            TimeSpan? timeout = null,
            CancellationToken cancellationToken = default
        )
        {
            Calls++;
            return !IsCutOff && Other!.Exchange.TryAnswer(Identity, payload.Span, out var reply, out _)
                ? Task.FromResult<ReadOnlyMemory<byte>>(reply)
                : throw new SwimMessageException(MessageError.Timeout, "There is no reply.");
        }

        public ValueTask SendAsync(
            MessageTarget target,
            string name,
            ReadOnlyMemory<byte> payload,
            CancellationToken cancellationToken = default
        ) => throw new NotSupportedException();

        public ValueTask PublishAsync(
            string topic,
            ReadOnlyMemory<byte> payload,
            CancellationToken cancellationToken = default
        ) => throw new NotSupportedException();

        public ISwimSubscription Subscribe(string name) => throw new NotSupportedException();

        public void AddPublication(string topic) => throw new NotSupportedException();

        public void AddCapability(string name) => throw new NotSupportedException();

        private void SetHint(SwimHintKind kind, string subject, string? text) =>
            _ = text is null ? Hints.Remove(subject) : Hints.TryAdd(subject, text);
    }
}
