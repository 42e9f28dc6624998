using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Aspire.Hosting;

/// <summary>
/// Keeps the addresses of all members that run in the file that they watch. Only the orchestrator knows the port of a replica, and
/// tells it when the process runs.
/// </summary>
internal sealed partial class SeedsWriter(SwimClusterResource cluster, ILogger logger)
{
    public const string AddressVariable = "Swim__Bind";

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    // By the id that the orchestrator gave to the process.
    private readonly SortedDictionary<string, string> _addresses = new(StringComparer.Ordinal);

    /// <summary>Follows the members of a cluster until the AppHost stops.</summary>
    public static async Task RunAsync(
        SwimClusterResource cluster,
        InitializeResourceEvent initialized,
        CancellationToken cancellationToken
    )
    {
        // Only when all members have ended, as they watch the folder.
        var lifetime = initialized.Services.GetRequiredService<IHostApplicationLifetime>();
        lifetime.ApplicationStopped.Register(cluster.DeleteSeeds);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(
            lifetime.ApplicationStopping,
            cancellationToken
        );

        var writer = new SeedsWriter(cluster, initialized.Logger);

        // The first member would warn of a file that is missing.
        await writer.WriteAsync(stop.Token).ConfigureAwait(false);
        await writer.ShowAsync(initialized.Notifications).ConfigureAwait(false);

        await foreach (var change in initialized.Notifications.WatchAsync(stop.Token).ConfigureAwait(false))
        {
            if (writer.Take(change))
            {
                await writer.WriteAsync(stop.Token).ConfigureAwait(false);
                await writer.ShowAsync(initialized.Notifications).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns whether a member began or ended.</summary>
    public bool Take(ResourceEvent change)
    {
        if (
            !change.Resource.TryGetLastAnnotation<SwimMemberAnnotation>(out var member)
            || member.Cluster != cluster
        )
        {
            return false;
        }

        var address = AddressOf(change.Snapshot);

        if (_addresses.GetValueOrDefault(change.ResourceId) == address)
        {
            return false;
        }

        if (address is null)
        {
            _addresses.Remove(change.ResourceId);
            LogEnded(logger, change.ResourceId);
        }
        else
        {
            _addresses[change.ResourceId] = address;
            LogRuns(logger, change.ResourceId, address);
        }

        return true;
    }

    /// <summary>Writes the file, and tries again until that succeeds, because a full disk or a lack of file descriptors can pass.</summary>
    public async Task WriteAsync(CancellationToken cancellationToken)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                Write();
                return;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                if (isFirst)
                {
                    LogNotWritten(logger, exception.Message);
                }
            }

            await Task.Delay(RetryPause, cancellationToken).ConfigureAwait(false);
        }
    }

    private void Write()
    {
        // Replaced as a whole, so that no member reads a part of it.
        var next = cluster.SeedsFile + ".next";
        File.WriteAllLines(next, _addresses.Values);
        File.Move(next, cluster.SeedsFile, overwrite: true);
    }

    private static string? AddressOf(CustomResourceSnapshot process) =>
        process.State?.Text == KnownResourceStates.Running
            ? process.EnvironmentVariables.FirstOrDefault(variable => variable.Name == AddressVariable)?.Value
            : null;

    private Task ShowAsync(ResourceNotificationService notifications) =>
        notifications.PublishUpdateAsync(cluster, snapshot =>
            snapshot with
            {
                State = KnownResourceStates.Running,
                Properties = [new("Members", string.Join(", ", _addresses.Values))],
            }
        );

    [LoggerMessage(1, LogLevel.Information, "{Process} runs at {Address}")]
    private static partial void LogRuns(ILogger logger, string process, string address);

    [LoggerMessage(2, LogLevel.Information, "{Process} ended")]
    private static partial void LogEnded(ILogger logger, string process);

    [LoggerMessage(
        3,
        LogLevel.Warning,
        "The file of seeds cannot be written, so new members cannot find the cluster. The AppHost tries again each second. {Reason}"
    )]
    private static partial void LogNotWritten(ILogger logger, string reason);
}
