using Microsoft.Extensions.Time.Testing;

namespace Swim.Host.Tests;

/// <summary>Who gets the lock of an extension first, and in which order a thread may take the locks of a member.</summary>
public sealed class DriverLockTests
{
    private static readonly TimeSpan Wait = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly MemberContext _member = new(MemberSetup.Of(TestCluster.Options, new ThreadScheduler()));

    [Fact]
    public void A_busy_caller_does_not_pass_the_waiting_timer()
    {
        using var driver = _member.Attach(effects => new Counter(effects), clock: _clock);

        for (var round = 1; round <= 20; round++)
        {
            driver.Shared.DueAt = driver.ReadTicks() + Wait.Ticks;
            driver.Enter().Dispose();

            // This clock runs its timers on the thread that advances it.
            var timer = new Thread(() => _clock.Advance(Wait));

            using (driver.Enter())
            {
                StartAndAwaitBlock(timer);
            }

            using (driver.Enter())
            {
                Assert.Equal(round, driver.Shared.Ticks);
            }

            Assert.True(timer.Join(Deadline.Generous));
        }
    }

    [Fact]
    public async Task A_timer_that_a_clock_rings_under_a_lock_ticks_on_another_thread()
    {
        using var timed = _member.Attach(effects => new Counter(effects), clock: _clock);
        using var other = _member.Attach(effects => new Counter(effects));
        timed.Shared.DueAt = timed.ReadTicks() + Wait.Ticks;
        timed.Enter().Dispose();

        using (other.Enter())
        {
            _clock.Advance(Wait);
            Assert.NotEqual(Environment.CurrentManagedThreadId, timed.Shared.LastThread);
        }

        await Deadline.UntilAsync(() => timed.Shared.Ticks == 1, () => "the extension ticks");
    }

#if DEBUG
    [Theory]
    [InlineData("outer inner messenger", true)]
    [InlineData("outer messenger outer", true)]
    [InlineData("messenger messenger", true)]
    [InlineData("messenger outer", false)]
    [InlineData("messenger inner", false)]
    [InlineData("inner outer", false)]
    [InlineData("outer other", false)]
    public void A_thread_may_take_the_locks_of_a_member_only_in_their_order(string locks, bool isAllowed)
    {
        using var outer = _member.Attach(effects => new Counter(effects));
        using var other = _member.Attach(effects => new Counter(effects));
        using var inner = _member.Attach(effects => new Inner(effects));

        var failure = Record.Exception(() => Take(locks.Split(' ')));

        Assert.Equal(isAllowed, failure is null);
        Assert.True(isAllowed || failure!.Message.Contains("can deadlock"));

        // Neither outcome leaves a lock on the thread's record.
        Take(["other"]);

        void Take(string[] names)
        {
            if (names is ["messenger", ..])
            {
                using var scope = _member.Messenger.Driver.Enter();
                Take(names[1..]);
            }
            else if (names is ["inner", ..])
            {
                using var scope = inner.Enter();
                Take(names[1..]);
            }
            else if (names is [var name, ..])
            {
                using var scope = (name == "outer" ? outer : other).Enter();
                Take(names[1..]);
            }
        }
    }

    private sealed class Inner(IExtensionEffects effects) : Extension(effects), IInnerExtension;
#endif

    private static void StartAndAwaitBlock(Thread thread)
    {
        thread.IsBackground = true;
        thread.Start();
        Assert.True(
            SpinWait.SpinUntil(
                () => thread.ThreadState.HasFlag(System.Threading.ThreadState.WaitSleepJoin),
                Deadline.Generous
            )
        );
    }

    private sealed class Counter(IExtensionEffects effects) : Extension(effects)
    {
        public int Ticks { get; private set; }

        public int LastThread { get; private set; }

        public override void Tick()
        {
            LastThread = Environment.CurrentManagedThreadId;
            Ticks++;
        }
    }
}
