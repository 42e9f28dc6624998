using Swim.Web.DataProtection;
using static Swim.Web.Tests.Simulated.VirtualKeyRing;

namespace Swim.Web.Tests.Simulated;

/// <summary>An instance with a directory confirms only the entries that it has saved, however they have reached it.</summary>
public sealed class KeyRingSavingTests : IDisposable
{
    private readonly VirtualCluster _cluster = new();
    private readonly Folder _folder = new();
    private readonly VirtualKeyRing _one;
    private readonly VirtualKeyRing _saver;

    public KeyRingSavingTests()
    {
        _one = new(_cluster, AddLocal(_cluster));
        _saver = new(_cluster, AddLocal(_cluster, _one.Machine), directory: _folder[""]);
        _cluster.Run(5);
    }

    private int SavedKeys => Directory.GetFiles(_folder[""], "*.xml").Length;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_key_that_two_exchanges_bring_is_confirmed_to_neither_before_it_is_saved()
    {
        var other = new VirtualKeyRing(_cluster, AddLocal(_cluster, _one.Machine));
        _cluster.Run(5);
        var keys = Keys(1);
        DelayFiles(true);

        Task[] changes = [_one.Add(keys), other.Add(keys)];
        _cluster.Run(1);
        Assert.Equal((1, 0), (_saver.Replica.KeyCount, SavedKeys));
        Assert.DoesNotContain(changes, change => change.IsCompleted);

        DelayFiles(false);
        _cluster.Within(0.1, () => changes.All(change => change.IsCompletedSuccessfully));
        Assert.Equal(1, SavedKeys);
    }

    [Fact]
    public void A_key_that_arrives_while_another_is_saved_is_not_confirmed_with_that_one()
    {
        var keys = Keys(2);
        DelayFiles(true);
        _saver.Replica.Add([keys[0]]);
        var isAnswered = CallSaverWithNamesOf(keys);

        AfterTheSave(() => _saver.Replica.Add([keys[1]]));

        Assert.Equal(1, SavedKeys);
        Assert.False(isAnswered());

        DelayFiles(false);
        _cluster.Within(0.1, isAnswered);
        Assert.Equal(2, SavedKeys);
    }

    [Fact]
    public void A_reply_does_not_confirm_a_key_that_is_newer_than_its_call()
    {
        var keys = Keys(2);
        DelayFiles(true);
        var change = _one.Add(keys[0]);
        _cluster.Run(0.1);

        AfterTheSave(() =>
        {
            change = _one.Add(keys[1]);
            _saver.Replica.Add([keys[1]]);
        });

        Assert.Equal(1, SavedKeys);
        Assert.False(change.IsCompleted);

        DelayFiles(false);
        _cluster.Within(0.1, () => change.IsCompletedSuccessfully);
        Assert.Equal(2, SavedKeys);
    }

    [Fact]
    public void Calls_that_wait_for_the_same_key_share_one_sync()
    {
        var keys = Keys(1);
        DelayFiles(true);
        _saver.Replica.Add(keys);
        Func<bool>[] calls = [CallSaverWithNamesOf(keys), CallSaverWithNamesOf(keys)];

        // The first sync finds one new file, and only a further sync would find the other.
        PutKeyInto("first.xml");
        _ = _saver.Replica.Changed.ContinueWith(
            _ => PutKeyInto("second.xml"),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
        DelayFiles(false);
        _cluster.Within(0.1, () => calls.All(isAnswered => isAnswered()));

        Assert.Equal((2, 3), (_saver.Replica.KeyCount, SavedKeys));

        void PutKeyInto(string name) => File.WriteAllText(_folder[name], Key(Guid.NewGuid()).Xml);
    }

    [Fact]
    public void A_caller_does_not_wait_for_the_saving_of_a_key_that_it_lacks()
    {
        DelayFiles(true);
        _saver.Replica.Add(Keys(1));

        var isAnswered = CallSaverWithNamesOf([]);

        Assert.True(isAnswered());
        Assert.Equal(0, SavedKeys);
    }

    /// <summary>Makes the first call of an exchange, and gives it the time to arrive. The result tells whether it has its reply.</summary>
    private Func<bool> CallSaverWithNamesOf(KeyRingEntry[] entries)
    {
        var ring = new KeyRingReplica();
        ring.Add(entries);
        var payload = ring.MessageFor(null).ToBytes();
        var call = _one.Machine.Messages.Ask(_saver.Machine.Identity, VirtualKeyRing.ShopTopic, payload);
        _cluster.Run(0.1);
        return () => call is { HasEnded: true, Failure: null };
    }

    /// <summary>Lets the delayed save run, and acts before the extension has learnt of its end. Later saves are delayed again.</summary>
    private void AfterTheSave(Action act)
    {
        _saver.Process.Scheduler.StallsWorkers = true;
        DelayFiles(false);
        _cluster.Run(2.5);
        DelayFiles(true);
        act();
        _saver.Process.Scheduler.StallsWorkers = false;
        _cluster.Run(0.1);
    }

    /// <summary>Delays file access by refusing new threads. Only the thread for files is affected, because it has ended for lack of work.</summary>
    private void DelayFiles(bool isDelayed) => _saver.Process.Scheduler.LacksThreads = isDelayed;
}
