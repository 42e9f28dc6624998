using Microsoft.Extensions.Hosting;

namespace Swim.Web.DataProtection;

/// <summary>Has the start of the host wait for the first exchange, and fail if the keys would travel unencrypted. It names the category of the log.</summary>
internal sealed class KeyRingService(KeyRingExtension extension) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The member has been started before this, because it was registered first.</summary>
    public Task StartedAsync(CancellationToken cancellationToken) =>
        extension.Started.WaitAsync(cancellationToken);

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
