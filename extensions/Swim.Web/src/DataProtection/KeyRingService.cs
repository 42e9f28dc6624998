using Microsoft.Extensions.Hosting;

namespace Swim.Web.DataProtection;

/// <summary>Makes the host's start wait for the first exchange of keys, and fail if the keys would travel unencrypted or serve another site too.</summary>
internal sealed class KeyRingService(KeyRingParts parts, IHostApplicationLifetime? lifetime)
    : IHostedLifecycleService,
        IDisposable
{
    /// <summary>The category of the key ring's log. It must not change when a type is renamed, because users filter their logs by it.</summary>
    public const string LogCategory = "Swim.Web.DataProtection.KeyRingService";

    private static readonly TimeSpan MaxCopyWait = TimeSpan.FromSeconds(10);

    /// <summary>Begins to use the key directory. The member has already accepted the set-up, because the member was registered first.</summary>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        parts.Guard.Enter();
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Waits for the first exchange. The member has already been started, because the member was registered first.</summary>
    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await parts.Guard.MeetOthersAsync(cancellationToken).ConfigureAwait(false);
            await parts.Extension.Started.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
            when (lifetime?.ApplicationStopping.IsCancellationRequested == true)
        {
            // A start that throws would end the process without its stop, and so without a handover.
            return;
        }

        parts.Checks.MemberStarted();

        // The next deployment may use only the former repository, so this start waits until that repository has all keys.
        if (parts is { Mirror: { } mirror, Store.Former.IsBehind: true })
        {
            await mirror
                .FirstCopy.WaitAsync(MaxCopyWait, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => parts.Guard.Dispose();
}
