using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>Runs the health checks of an instance that announces services, and keeps its <see cref="ReadinessTags"/> current.</summary>
internal sealed partial class ReadinessService(
    IServiceProvider services,
    string cluster,
    Func<IEnumerable<string>> announced,
    ILogger logger
) : IAsyncDisposable
{
    private static readonly TimeSpan DefaultPeriod = TimeSpan.FromSeconds(5);

    // The member waits this long for the first results. If they come later, it starts as not ready.
    private static readonly TimeSpan MaxStartDelay = TimeSpan.FromSeconds(1);

    private readonly SwimService _member = services.GetRequiredKeyedService<SwimService>(cluster);
    private readonly TimeProvider _clock = services.GetService<TimeProvider>() ?? TimeProvider.System;
    private readonly ReadinessEditor _editor = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Channel<bool> _changes = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );

    private ReadinessCheck[] _checks = [];
    private ReadinessTags _published = ReadinessTags.Ready;
    private Task _running = Task.CompletedTask;
    private volatile bool _hasJoined;
    private bool _wasReady;
    private bool _areChecksChosen;

    /// <summary>Starts the checks, and returns the editor of the member's first tags, so that no caller sees it ready too early.</summary>
    public async Task<TagEditor?> StartAsync(CancellationToken cancellationToken)
    {
        _checks = ChooseChecks();

        if (_checks.Length == 0)
        {
            return null;
        }

        var stop = _stopping.Token;
        var runs = _checks.Select(check => check.RunAsync(Wake, stop)).ToList();
        _running = Task.WhenAll(runs);
        _member.Dependents.Add(this);

        // The real clock limits the wait, because the start of a test host with a fake clock would never end.
        await Task.WhenAll(_checks.Select(check => check.FirstResult))
            .WaitAsync(MaxStartDelay, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ReportUnchosenChecks();
        var first = Decide();
        NotePublished(first);
        _running = Task.WhenAll([.. runs, WatchAsync(stop), JoinAsync(stop), PublishAsync(stop)]);
        return first.Failing is null ? null : _editor.For(first);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static bool IsTaggedForReadiness(HealthCheckRegistration check) =>
        check.Tags.Contains("ready") || check.Tags.Contains("readiness");

    private ReadinessCheck[] ChooseChecks()
    {
        var options = services.GetRequiredService<IOptionsMonitor<ReadinessOptions>>().Get(cluster);
        var all = services.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations;
        options.Validate();
        var publisherPeriod = services
            .GetRequiredService<IOptions<HealthCheckPublisherOptions>>()
            .Value.Period;
        var period = options.Period ?? (publisherPeriod < DefaultPeriod ? publisherPeriod : DefaultPeriod);
        var decides = options.Predicate ?? (all.Any(IsTaggedForReadiness) ? IsTaggedForReadiness : null);
        _areChecksChosen = decides is not null;

        return
        [
            .. all.Where(decides ?? (_ => true))
                .Select(check => new ReadinessCheck(check, PeriodOf(check), services, _clock)),
        ];

        TimeSpan PeriodOf(HealthCheckRegistration check) =>
            check.Period is { TotalDays: > 0 and <= 1 } own ? own : period;
    }

    /// <summary>Names the checks that decide only because none was chosen. They may have been written for another purpose.</summary>
    private void ReportUnchosenChecks()
    {
        var names = _checks.Where(check => !check.IsOfMember).Select(check => check.Name).ToList();

        if (!_areChecksChosen && names.Count > 0)
        {
            var checks = string.Join(", ", names);
            LogAllChecksDecide(logger, checks);
        }
    }

    private void Wake() => _changes.Writer.TryWrite(true);

    private async Task WatchAsync(CancellationToken stop)
    {
        await foreach (var _ in _member.WatchAsync(stop).ConfigureAwait(false))
        {
            Wake();
        }
    }

    private async Task JoinAsync(CancellationToken stop)
    {
        await _member.WaitWhileJoiningAsync(stop).ConfigureAwait(false);
        _hasJoined = true;
        Wake();
    }

    private async Task PublishAsync(CancellationToken stop)
    {
        var wasRefused = false;

        await foreach (var _ in _changes.Reader.ReadAllAsync(stop).ConfigureAwait(false))
        {
            var tags = Decide();

            if (!wasRefused && tags.IsSameAs(_published))
            {
                continue;
            }

            try
            {
                wasRefused = false;
                await _member.EditTagsAsync(_editor.For(tags), stop).ConfigureAwait(false);
                NotePublished(tags);
            }
            catch (SwimException exception) when (exception.Error == SwimError.NotConnected)
            {
                // No caller knows this member now. If it joins again, that event repeats the attempt.
                // The member keeps the refused editor, which must be replaced even if the checks return to what was published.
                wasRefused = true;
            }
            catch (ArgumentException exception)
            {
                LogNotPublished(logger, exception.Message);
                _published = tags;
            }
        }
    }

    private ReadinessTags Decide() =>
        ReadinessTags.Of(
            [.. _checks.Where(check => check.Failure is not null).Select(check => check.Name)],
            announced(),
            _hasJoined ? _member.Snapshot : null
        );

    private void NotePublished(ReadinessTags tags)
    {
        if (tags.Failing is null && _published.Failing is not null)
        {
            LogReady(logger);
        }
        else if (tags.Failing != _published.Failing)
        {
            var failures = _checks.Where(check => check.Failure is not null);
            var reasons = string.Join("; ", failures.Select(check => $"{check.Name} {check.Failure}"));
            Action<ILogger, string> log = _wasReady ? LogNoLongerReady : LogNotReadyYet;
            log(logger, reasons);
        }

        _wasReady |= tags.Failing is null;
        _published = tags;
    }

    [LoggerMessage(
        20,
        LogLevel.Information,
        "This instance is not ready yet, so it gets calls by name only if no other is ready. The health check {Reasons}"
    )]
    private static partial void LogNotReadyYet(ILogger logger, string reasons);

    [LoggerMessage(21, LogLevel.Information, "This instance is ready for calls by name")]
    private static partial void LogReady(ILogger logger);

    [LoggerMessage(
        22,
        LogLevel.Warning,
        "This instance is no longer ready, so it gets calls by name only if no other is ready. The health check {Reasons}"
    )]
    private static partial void LogNoLongerReady(ILogger logger, string reasons);

    [LoggerMessage(23, LogLevel.Warning, "Callers cannot be told whether this instance is ready. {Reason}")]
    private static partial void LogNotPublished(ILogger logger, string reason);

    [LoggerMessage(
        24,
        LogLevel.Information,
        "No health check has the tag ready, so all of them run regularly, and one that fails withdraws calls by name from this instance: {Checks}. To run none, call ConfigureReadiness(options => options.Predicate = _ => false)"
    )]
    private static partial void LogAllChecksDecide(ILogger logger, string checks);
}
