using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>A health check that keeps an instance from being ready.</summary>
/// <param name="Reason">Why, as the end of a sentence.</param>
internal sealed record ReadinessFailure(string Check, string Reason);

/// <summary>Keeps the <see cref="ReadinessTags"/> of an instance in line with its health checks.</summary>
/// <param name="failures">Returns the checks that fail now.</param>
/// <param name="stopChecks">Is cancelled when the member stops.</param>
internal sealed partial class ReadinessPublisher(
    IExtensionEffects effects,
    Func<IReadOnlyList<ReadinessFailure>> failures,
    CancellationTokenSource stopChecks,
    ILogger logger
) : Extension(effects)
{
    private readonly ReadinessEditor _editor = new();
    private string? _published;
    private bool _isPublishing;
    private bool _wasRefused;
    private bool _wasReady;

    /// <summary>Returns the editor of the member's first tags; null if it starts as ready.</summary>
    public TagEditor? EditFirstTags()
    {
        var failing = failures();
        var first = ReadinessTags.ValueFor(failing);
        NotePublished(first, failing);
        return first is null ? null : _editor.For(first);
    }

    /// <summary>Schedules a new decision on the tags, because a check has a new result. Any thread may call the method.</summary>
    public void Wake() => Effects.Post(Publish);

    public override void Changed(IReadOnlyCollection<NodeIdentity> members) => Publish();

    public override void Stop() => Effects.Cancel(stopChecks);

    /// <summary>
    /// Updates the tags if they differ from the published tags. A member that has left publishes nothing, and repeats the attempt if it joins again.
    /// </summary>
    private void Publish()
    {
        if (_isPublishing || View.Phase is MemberPhase.NotStarted or MemberPhase.Left or MemberPhase.Stopped)
        {
            return;
        }

        var failing = failures();
        var value = ReadinessTags.ValueFor(failing);

        if (_wasRefused || value != _published)
        {
            _isPublishing = true;
            Effects.When(Member.EditTagsAsync(_editor.For(value)), failure =>
                Published(value, failing, failure)
            );
        }
    }

    private void Published(string? value, IReadOnlyList<ReadinessFailure> failing, Exception? failure)
    {
        _isPublishing = false;

        // The member keeps a refused editor, which must be replaced even if the checks return to what was published.
        _wasRefused = failure is SwimException { Error: SwimError.NotConnected };

        if (failure is null)
        {
            NotePublished(value, failing);
        }
        else if (failure is ArgumentException)
        {
            LogNotPublished(logger, failure.Message);
            _published = value;
        }
        else if (!_wasRefused)
        {
            // The member has stopped.
            return;
        }

        Publish();
    }

    private void NotePublished(string? value, IReadOnlyList<ReadinessFailure> failing)
    {
        if (value is null && _published is not null)
        {
            LogReady(logger);
        }
        else if (value != _published)
        {
            var reasons = string.Join("; ", failing.Select(failure => $"{failure.Check} {failure.Reason}"));
            Action<ILogger, string> log = _wasReady ? LogNoLongerReady : LogNotReadyYet;
            log(logger, reasons);
        }

        _wasReady |= value is null;
        _published = value;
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
}
