namespace Swim.Host.Tests;

public sealed class PriorityLockTests
{
    [Fact]
    public void A_busy_caller_does_not_pass_the_waiting_worker()
    {
        var turns = new PriorityLock();

        for (var round = 0; round < 20; round++)
        {
            var hasWorked = false;
            var worker = new Thread(Work) { IsBackground = true };
            turns.Enter();
            worker.Start();
            Assert.True(
                SpinWait.SpinUntil(
                    () => worker.ThreadState.HasFlag(System.Threading.ThreadState.WaitSleepJoin),
                    Deadline.Generous
                )
            );

            // The lock is reentrant.
            turns.Enter();
            turns.Exit();

            turns.Exit();
            turns.Enter();
            Assert.True(hasWorked);
            turns.Exit();

            void Work()
            {
                turns.EnterWithPriority();
                hasWorked = true;
                turns.Exit();
            }
        }
    }
}
