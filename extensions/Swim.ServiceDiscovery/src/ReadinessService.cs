using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>Chooses and starts the health checks of an instance that announces services, before its member starts.</summary>
internal sealed partial class ReadinessService(IServiceProvider services, string cluster, ILogger logger)
{
    private static readonly TimeSpan DefaultPeriod = TimeSpan.FromSeconds(5);

    // The member waits this long for the first results. If they come later, it starts as not ready.
    private static readonly TimeSpan MaxStartDelay = TimeSpan.FromSeconds(1);

    private readonly IMemberContext _member = services.GetMemberContext(cluster);
    private ReadinessCheck[] _checks = [];
    private bool _areChecksChosen;

    /// <summary>Starts the checks, and returns the editor of the member's first tags, so that no caller sees it ready too early.</summary>
    public async Task<TagEditor?> StartAsync(CancellationToken cancellationToken)
    {
        _checks = ChooseChecks();

        if (_checks.Length == 0)
        {
            return null;
        }

        var stopping = new CancellationTokenSource();
        var driver = _member.Attach(effects => new ReadinessPublisher(effects, Failures, stopping, logger));

        foreach (var check in _checks)
        {
            _ = _member.Run($"readiness {check.Name}", () =>
                check.RunAsync(driver.Shared.Wake, stopping.Token)
            );
        }

        // The real clock limits the wait, because the start of a test host with a fake clock would never end.
        await Task.WhenAll(_checks.Select(check => check.FirstResult))
            .WaitAsync(MaxStartDelay, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ReportUnchosenChecks();
        using var scope = driver.Enter();
        return scope.Extension.EditFirstTags();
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
                .Select(check => new ReadinessCheck(check, PeriodOf(check), services, _member.Clock)),
        ];

        TimeSpan PeriodOf(HealthCheckRegistration check) =>
            check.Period is { TotalDays: > 0 and <= 1 } own ? own : period;
    }

    /// <summary>Logs the checks that decide readiness only because no check was selected. Those checks may have been written for another purpose.</summary>
    private void ReportUnchosenChecks()
    {
        var names = _checks.Where(check => !check.IsOfMember).Select(check => check.Name).ToList();

        if (!_areChecksChosen && names.Count > 0)
        {
            var checks = string.Join(", ", names);
            LogAllChecksDecide(logger, checks);
        }
    }

    private ReadinessFailure[] Failures() =>
        [
            .. from check in _checks
            let reason = check.Failure
            where reason is not null
            select new ReadinessFailure(check.Name, reason),
        ];

    [LoggerMessage(
        24,
        LogLevel.Information,
        "No health check has the tag ready, so all of them run regularly, and one that fails withdraws calls by name from this instance: {Checks}. To run none, call ConfigureReadiness(options => options.Predicate = _ => false)"
    )]
    private static partial void LogAllChecksDecide(ILogger logger, string checks);
}
