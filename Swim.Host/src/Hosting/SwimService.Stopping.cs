using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <content>The end of the member, which comes before that of any other service of the host.</content>
internal sealed partial class SwimService : IStoppingHost
{
    private HandoverDeadline? _handoverDeadline;
    private DrainConditions? _conditions;

    /// <summary>Whether the host stops, and the member told the others to send it no new work.</summary>
    public bool IsDraining { get; private set; }

    private StopTimes StopTimes => new(Settings.LeaveTimeout);

    private DrainConditions Conditions =>
        _conditions ??= new([.. services.GetKeyedServices<DrainCondition>(name)], services, Logger);

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (Running is not { } node)
        {
            return;
        }

        try
        {
            _handoverDeadline ??= HandoverDeadline.Begin(services, Context.StopClock);
            await node.Stop.BeginAsync(this, cancellationToken).ConfigureAwait(false);

            // A member that has left or was declared Down does not drain, but the application's work must still finish.
            await Conditions.WaitAsync(_handoverDeadline, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            // Disposing tries once more, and logs if it fails.
        }
    }

    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        using var handover = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var stop = Running?.Stop;
        var deadline = stop is null
            ? null
            : _handoverDeadline?.Enforce(handover, () => stop.HandoverTimeNeeded);

        try
        {
            await DisposeAsync(handover.Token).ConfigureAwait(false);
        }
        finally
        {
            if (deadline is not null)
            {
                await deadline.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Ends the member of a test host without any farewell. The host's later stop then finds nothing to do.</summary>
    private async Task CrashAsync(CancellationToken cancellationToken)
    {
        if (Running is { } node)
        {
            Running = null;
            node.TestControls.ClosePorts();
            await node.Stop.CrashAsync(cancellationToken).ConfigureAwait(false);
            await EndHandlersAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
        }
    }

    public async Task WithdrawAsync()
    {
        await Task.WhenAll(_databases.Select(one => one.DisposeAsync().AsTask())).ConfigureAwait(false);
        Running = null;
    }

    /// <summary>Work in progress may need the other members, so the member does not leave at once.</summary>
    public async Task DrainAsync(CancellationToken limit)
    {
        if (Running is not { } node)
        {
            return;
        }

        var time = node.Members.Count > 0 ? Settings.DrainTime ?? TimeSpan.Zero : TimeSpan.Zero;

        if (time == TimeSpan.Zero && !Conditions.Exist)
        {
            return;
        }

        Log.Draining(node.Logger, node.Identity, time);
        IsDraining = true;

        try
        {
            // The protocol of foca has no packets for tags.
            if (node.Options.WireProtocol?.HasSharedItems != false)
            {
                await _tags.DrainAsync(node, limit).ConfigureAwait(false);
            }
        }
        catch (SwimException exception) when (exception.Error == SwimError.NotConnected)
        {
            // The service left by itself at this moment, and the others know.
            return;
        }

        var clock = services.GetService<TimeProvider>() ?? TimeProvider.System;
        await Task.Delay(time, clock, limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (limit.IsCancellationRequested)
        {
            Log.DoubtfulSetting(
                Logger,
                $"DrainTime ({time}) took all the time that the host has to stop, so requests in progress are cut off. Shorten it, or raise HostOptions.ShutdownTimeout."
            );
        }

        // New work may arrive until the others know of the drain, so the conditions come last.
        await Conditions.WaitAsync(_handoverDeadline, limit).ConfigureAwait(false);
    }
}
