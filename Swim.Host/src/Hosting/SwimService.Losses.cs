using System.Collections.Concurrent;

namespace Swim.Host;

/// <content>
/// R21.1: fails a program that ends before the cluster at its seeds has learned of its changes. The calls themselves cannot fail, because some are
/// synchronous, and a service may make them before it starts its host.
/// </content>
internal sealed partial class SwimService
{
    private readonly ConcurrentQueue<Func<string?>> _owed = [];

    // True from the beginning of the host's start, until that start has succeeded.
    private volatile bool _isStartUnfinished;

    /// <inheritdoc cref="IMemberContext.Owe"/>
    private void Owe(Func<string?> findLoss)
    {
        if (Isolation is null && !_started.Task.IsFaulted && HasSeeds())
        {
            _owed.Enqueue(findLoss);

            // A host that is never started has not subscribed yet.
            AppDomain.CurrentDomain.ProcessExit -= FinishAtExit;
            AppDomain.CurrentDomain.ProcessExit += FinishAtExit;
        }
    }

    private bool HasSeeds()
    {
        try
        {
            return services.GetMemberSettings(name).HasSeeds;
        }
        catch (ObjectDisposedException)
        {
            // The caller is a service that the container disposes.
            return false;
        }
    }

    /// <summary>Returns what is lost, once. A start that has failed has its own exception, which must not be replaced.</summary>
    private string? TakeLosses()
    {
        List<string> losses = [];

        while (_owed.TryDequeue(out var findLoss))
        {
            if (findLoss() is { } loss)
            {
                losses.Add(loss);
            }
        }

        if (losses is [] || _isStartUnfinished)
        {
            return null;
        }

        var cause = _started.Task.IsCompletedSuccessfully
            ? $"This member has not joined the cluster at its seeds. {Context.View.Permit.Obstacle ?? "Set JoinTimeout, so that the start waits for the join. If that fails too, check the seeds, Keys and ClusterName."}"
            : "The host was never started. Call StartAsync before the work, and StopAsync after it.";
        return $"{string.Join(' ', losses)} {cause}";
    }

    private void ThrowIfLost()
    {
        if (TakeLosses() is { } losses)
        {
            throw new SwimException(SwimError.NotConnected, losses);
        }
    }

    /// <summary>A program that returns without disposing its host can get no exception, and its log may never be written.</summary>
    private void FailProcessIfLost()
    {
        if (TakeLosses() is { } losses)
        {
            Console.Error.WriteLine($"Swim: {losses}");
            Environment.ExitCode = Environment.ExitCode == 0 ? 1 : Environment.ExitCode;
        }
    }
}
