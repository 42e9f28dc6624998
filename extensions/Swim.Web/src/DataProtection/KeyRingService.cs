using Microsoft.Extensions.Hosting;

namespace Swim.Web.DataProtection;

/// <summary>Has the start of the host wait for the first exchange, and fail if the keys would travel unencrypted. It names the category of the log.</summary>
internal sealed class KeyRingService(KeyRingParts parts, IHostApplicationLifetime? lifetime)
    : IHostedLifecycleService,
        IDisposable
{
    /// <summary>Users filter their logs by it, so it stays when a type is renamed.</summary>
    public const string LogCategory = "Swim.Web.DataProtection.KeyRingService";

    private static readonly TimeSpan MaxCopyWait = TimeSpan.FromSeconds(10);

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The member has been started before this, because it was registered first.</summary>
    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await parts.Extension.Started.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
            when (lifetime?.ApplicationStopping.IsCancellationRequested == true)
        {
            // A start that throws would end the process without its stop, and so without a handover.
            return;
        }

        parts.Checks.MemberStarted();

        // The next deployment may have only the former repository, so this one should not count as complete before that has all keys.
        if (parts is { Mirror: { } mirror, Store.Former.IsBehind: true })
        {
            await mirror
                .FirstCopy.WaitAsync(MaxCopyWait, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void Dispose() => parts.Checks.Dispose();
}
