using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <content>The end of the member, which comes before that of any other service of the host.</content>
internal sealed partial class SwimService
{
    /// <summary>Whether the host stops, and the member told the others to send it no new work.</summary>
    public bool IsDraining { get; private set; }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        // The extensions finish while the member drains.
        var finishing = _context?.FinishAsync(Ending.Stop, cancellationToken) ?? Task.CompletedTask;

        if (Running is not { ConnectionState: not ConnectionState.Defunct } node)
        {
            await finishing.ConfigureAwait(false);
            return;
        }

        try
        {
            // Work in progress may need the other members, so the member does not leave at once.
            if (Settings.DrainTime is { } time && time > TimeSpan.Zero && node.Members.Count > 0)
            {
                await DrainAsync(node, time, cancellationToken).ConfigureAwait(false);
            }

            await finishing
                .WaitAsync(cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await node.LeaveAsync(cancellationToken)
                .WaitAsync(Settings.LeaveTimeout, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception exception)
            when (exception is TimeoutException or OperationCanceledException or ObjectDisposedException)
        {
            // Disposing tries once more, and logs if it fails.
        }
    }

    private async Task DrainAsync(SwimNode node, TimeSpan time, CancellationToken cancellationToken)
    {
        Log.Draining(node.Logger, node.Identity, time);
        IsDraining = true;

        try
        {
            await _tags.DrainAsync(node, cancellationToken).ConfigureAwait(false);
        }
        catch (SwimException exception) when (exception.Error == SwimError.NotConnected)
        {
            // The service left by itself at this moment, and the others know.
            return;
        }

        var clock = services.GetService<TimeProvider>() ?? TimeProvider.System;
        await Task.Delay(time, clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (cancellationToken.IsCancellationRequested)
        {
            Log.DoubtfulSetting(
                Logger,
                $"DrainTime ({time}) took all the time that the host has to stop, so requests in progress are cut off. Shorten it, or raise HostOptions.ShutdownTimeout."
            );
        }
    }
}
