using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Yarp;

/// <summary>What became of a request with a key at this instance.</summary>
internal enum Outcome
{
    Local,
    Forwarded,
    Received,
    Refused,
    Unauthenticated,
    Unavailable,
    Failed,
}

/// <summary>Why a request is offered again.</summary>
internal enum RetryReason
{
    NoOwner,
    NoTicket,
    NotOwner,
    Unreachable,
}

/// <summary>Why an attempt has not run the request.</summary>
/// <param name="Reason">The kind of the cause.</param>
/// <param name="Text">The cause for the log, as the end of a sentence.</param>
internal sealed record Obstacle(RetryReason Reason, string Text)
{
    public static Obstacle NoOwner { get; } =
        new(RetryReason.NoOwner, "no member owns keys, or this one is still joining");

    /// <summary>The key that the refusing instance has found for the request; null if it has named none.</summary>
    public KeyHash? Key { get; init; }

    public bool IsOtherApplication { get; init; }
}

/// <summary>
/// The metrics and log entries of forwarding, which <c>docs/telemetry.md</c> and <c>docs/logs.md</c> list. They name the endpoint of a request,
/// and never its path or key, because those are the client's text and may be private.
/// </summary>
internal sealed partial class ForwardingTelemetry
{
    // The names have the order of the members of Outcome and RetryReason.
    private static readonly string[] Outcomes =
    [
        "local",
        "forwarded",
        "received",
        "refused",
        "unauthenticated",
        "unavailable",
        "failed",
    ];
    private static readonly string[] Reasons = ["no_owner", "no_ticket", "not_owner", "unreachable"];

    private readonly ILogger _logger;
    private readonly Instruments _instruments;
    private readonly MemberTags[] _outcomes;
    private readonly MemberTags[] _reasons;
    private readonly LogThrottle _once = LogThrottle.Once();

    public ForwardingTelemetry(IMemberContext member, ILoggerFactory loggers)
    {
        _logger = member.CreateLogger(loggers.CreateLogger("Swim.Yarp"));
        _instruments = member.Meter.GetOrAdd(meter => new Instruments(meter));
        _outcomes = Array.ConvertAll(Outcomes, word =>
            member.Meter.Tags([new("swim.forwarding.outcome", word)])
        );
        _reasons = Array.ConvertAll(Reasons, word =>
            member.Meter.Tags([new("swim.forwarding.reason", word)])
        );
    }

    public void Ended(Outcome outcome) => _instruments.Requests.Add(1, _outcomes[(int)outcome].All);

    public void Refused(Refusal refusal, IPAddress? sender)
    {
        Ended(refusal == Refusal.Ticket ? Outcome.Unauthenticated : Outcome.Refused);
        LogRefused(sender, refusal);
    }

    public void Retrying(HttpContext context, Obstacle obstacle)
    {
        _instruments.Retries.Add(1, _reasons[(int)obstacle.Reason].All);
        var endpoint = EndpointOf(context);
        LogRetrying(endpoint, obstacle.Text);
    }

    public void GaveUp(HttpContext context, Obstacle obstacle, TimeSpan waited)
    {
        Ended(Outcome.Unavailable);
        LogGaveUp(EndpointOf(context), waited.TotalSeconds, obstacle.Text);
    }

    public void Failed(HttpContext context, string owner, string reason)
    {
        Ended(Outcome.Failed);
        LogFailed(EndpointOf(context), owner, reason);
    }

    /// <summary>Logs once that this instance's middleware has not seen the owner's status.</summary>
    public void HidStatus(HttpContext context)
    {
        if (_once.Allows(nameof(LogStatusHidden)))
        {
            var endpoint = EndpointOf(context);
            LogStatusHidden(endpoint);
        }
    }

    public void CertificateIgnored()
    {
        if (_once.Allows(nameof(LogCertificateIgnored)))
        {
            LogCertificateIgnored();
        }
    }

    public void FeatureHidden(Type feature)
    {
        if (_once.Allows($"{feature}"))
        {
            LogFeatureHidden(feature);
        }
    }

    private static Endpoint EndpointOf(HttpContext context) => context.GetEndpoint() ?? Endpoints.Unrouted;

    [LoggerMessage(
        5,
        LogLevel.Warning,
        "No other instance can forward requests to this one, because its server listens at no address that they can reach. Listen at one, such as http://*:8080, or set the Address of AddOwnerForwarding"
    )]
    public partial void LogUnreachable();

    [LoggerMessage(1, LogLevel.Debug, "A request for {Endpoint} waits for another attempt, because {Reason}")]
    private partial void LogRetrying(Endpoint endpoint, string reason);

    [LoggerMessage(2, LogLevel.Debug, "A forwarded request from {Sender} is refused: {Refusal}")]
    private partial void LogRefused(IPAddress? sender, Refusal refusal);

    [LoggerMessage(
        3,
        LogLevel.Warning,
        "A request for {Endpoint} has not run, and gets the status 503 after {Seconds:0.0} s, because {Reason}"
    )]
    private partial void LogGaveUp(Endpoint endpoint, double seconds, string reason);

    [LoggerMessage(
        4,
        LogLevel.Warning,
        "A request for {Endpoint} has failed at its owner {Owner}, and is not repeated: {Reason}"
    )]
    private partial void LogFailed(Endpoint endpoint, string owner, string reason);

    [LoggerMessage(
        8,
        LogLevel.Information,
        "A request for {Endpoint} was forwarded after this instance's middleware had returned, so that middleware saw the status 421. To let it see the owner's answer, set ForwardAfterMiddleware to true in AddOwnerForwarding"
    )]
    private partial void LogStatusHidden(Endpoint endpoint);

    [LoggerMessage(
        9,
        LogLevel.Warning,
        "A forwarded request arrives without its client's certificate, because the cluster does not require a key, and any process could therefore name one. Set Swim:KeysFile"
    )]
    private partial void LogCertificateIgnored();

    [LoggerMessage(
        10,
        LogLevel.Warning,
        "A forwarded request lacks the feature {Feature}, because that would describe the connection between the instances. Read HttpContext.Connection instead"
    )]
    private partial void LogFeatureHidden(Type feature);

    private sealed class Instruments(Meter meter)
    {
        public Counter<long> Requests { get; } =
            meter.CreateCounter<long>(
                "swim.forwarding.requests",
                "{request}",
                "Requests with a key, by what became of them here."
            );

        public Counter<long> Retries { get; } =
            meter.CreateCounter<long>(
                "swim.forwarding.retries",
                "{retry}",
                "Times that a request waited for another attempt, by reason."
            );
    }
}
