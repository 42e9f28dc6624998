using Swim.Host;

namespace Swim.Partitioning;

/// <summary>An extension that runs code of the application under leases. At its end it waits for that code, and then for the releases.</summary>
internal abstract class LeasedExtension(IExtensionEffects effects) : Extension(effects)
{
    private readonly TaskCompletionSource _ended = new();

    protected enum StopStage
    {
        NotStopping,

        /// <summary>The extension begins no run, and waits for the runs under way.</summary>
        Stopping,

        /// <summary>The extension waits until the successors have been told of the releases.</summary>
        Releasing,
        Ended,
    }

    public sealed override bool HasUnfinishedWork => Stage is StopStage.Stopping or StopStage.Releasing;

    /// <summary>Completes when the work has ended and its leases are closed. Any thread may read it.</summary>
    public Task Ended => _ended.Task;

    protected StopStage Stage { get; private set; }

    /// <summary>Whether the member stops in an orderly way. An extension can also be ended while its member continues.</summary>
    protected bool IsMemberStopping { get; private set; }

    /// <summary>Whether work is under way that is waited for even after the member has stopped.</summary>
    protected abstract bool IsBusy { get; }

    /// <summary>Whether the other members have yet to be told of something.</summary>
    protected abstract bool IsReleasing { get; }

    /// <summary>Ends the work if the member stops. A process that exits does not wait for a run, because the run itself may have called for the exit.</summary>
    public sealed override void Finish(Ending ending)
    {
        if (ending == Ending.Stop)
        {
            IsMemberStopping = true;
            End();
        }
    }

    public override void Stop() => End();

    /// <summary>Begins no further run, and cancels those under way.</summary>
    public void End()
    {
        Stage = Stage == StopStage.NotStopping ? StopStage.Stopping : Stage;
        Withdraw();
    }

    /// <summary>Cancels the runs and gives the leases up. It can be called more than once.</summary>
    protected abstract void Withdraw();

    /// <summary>Frees the extension's resources. Is called once, after all waits have ended.</summary>
    protected abstract void Close();

    /// <summary>
    /// Closes a stopping extension once its work and its releases have ended. A stopped member waits only for the work, because it can release nothing.
    /// </summary>
    protected void EndIfDone()
    {
        if (!HasUnfinishedWork || IsBusy)
        {
            return;
        }

        if (View.Phase == MemberPhase.Stopped || !IsReleasing)
        {
            Conclude();
        }
        else if (Stage == StopStage.Stopping)
        {
            Stage = StopStage.Releasing;
            Effects.When(Task.Delay(Lease.MaxReleaseTime, Member.StopClock), _ => Conclude());
        }
    }

    private void Conclude()
    {
        if (Stage != StopStage.Ended)
        {
            Stage = StopStage.Ended;
            Close();
            Effects.Defer(_ended.SetResult);
        }
    }
}
