using Microsoft.Extensions.Logging;
using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Asks the application for its keys, again and again. A reading that fails changes nothing, so no worker ends because of it.</summary>
/// <param name="effects">The effects of the worker runner.</param>
/// <param name="read">Is called under the lock after each reading.</param>
internal sealed class KeyReader(IExtensionEffects effects, WorkerSetup setup, ILogger logger, Action read)
{
    public static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(1);

    // The retry interval until the first success. It is short, because the member runs no worker until then and its database may only be starting.
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(2);

    // The least time between two reports of failed readings, because an error's text can differ each time, for example by a request id.
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMinutes(1);

    private CancellationTokenSource? _reading;
    private AwakeTime _changedAt;
    private AwakeTime _reportedAt;

    /// <summary>Null until a reading has succeeded. Any thread may read it.</summary>
    public KeyList? Keys { get; private set; }

    /// <summary>What was wrong with the last reading; null if nothing was.</summary>
    public string? Trouble { get; private set; }

    /// <summary>Whether the last reading has failed.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>When the next reading begins, or the present one is given up.</summary>
    public AwakeTime DueAt { get; private set; }

    /// <summary>Whether the keys have been the same for so long that all other members must have read them too.</summary>
    public bool IsSteady =>
        Keys is not null
        && !HasFailed
        && effects.AwakeNow - _changedAt > 2 * setup.Options.RefreshInterval.Ticks;

    public void Step()
    {
        if (effects.AwakeNow < DueAt)
        {
            return;
        }

        if (_reading is not null)
        {
            Cancel();
            Conclude(null, new TimeoutException("The callback has not returned within a minute."));
            return;
        }

        var reading = new CancellationTokenSource();
        KeyList? keys = null;
        _reading = reading;
        DueAt = effects.AwakeNow + TimeLimit.Ticks;
        effects.BeginWork(ReadAsync, Ended);

        async Task ReadAsync()
        {
            if (setup.Threads is { } threads)
            {
                await threads;
            }

            keys = await setup.ReadKeys(reading.Token).ConfigureAwait(false);
        }

        void Ended(Exception? failure)
        {
            if (_reading == reading)
            {
                _reading = null;
                Conclude(keys, failure);
            }
        }
    }

    /// <summary>Cancels the reading that is under way, and ignores its result.</summary>
    public void Cancel()
    {
        if (_reading is { } reading)
        {
            _reading = null;
            effects.Cancel(reading);
        }
    }

    private void Conclude(KeyList? keys, Exception? failure)
    {
        if (failure is null)
        {
            OnKeysRead(keys!);
        }
        else if (!HasFailed || effects.AwakeNow - _reportedAt >= ReportInterval.Ticks)
        {
            Report(failure);
        }

        HasFailed = failure is not null;
        var wait = setup.Options.RefreshInterval;
        DueAt = effects.AwakeNow + (Keys is null && FirstRetry < wait ? FirstRetry : wait).Ticks;
        read();
    }

    private void Report(Exception failure)
    {
        var outlook = Keys is null
            ? "so this member takes none"
            : "so this member keeps those that it has read last, or leaves them to members that can read them";
        var trouble =
            $"The keys of the workers {setup.Name} cannot be read, {outlook}. {ActiveRun.TextOf(failure)}";

        if (trouble != Trouble)
        {
            (Trouble, _reportedAt) = (trouble, effects.AwakeNow);
            WorkerLog.KeysFailed(logger, failure, setup.Name);
        }
    }

    private void OnKeysRead(KeyList keys)
    {
        Trouble = keys.Fault is { } fault
            ? $"The keys of the workers {setup.Name} have a fault. {fault}"
            : null;

        if (Keys is null || (Keys.Count, Keys.Digest) != (keys.Count, keys.Digest))
        {
            Keys = keys;
            _changedAt = effects.AwakeNow;

            if (keys.Count == 0)
            {
                WorkerLog.NoKeys(logger, setup.Name);
            }
        }
    }
}
