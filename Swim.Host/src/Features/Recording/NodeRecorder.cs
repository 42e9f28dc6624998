using Microsoft.Extensions.Logging;
using Swim.Recording;

namespace Swim.Host;

/// <summary>
/// The recording of a node, which is its only member, number 0. It writes in the step and not by an errand, so that the recording has
/// all that the node did even if its process is killed.
/// </summary>
internal sealed class NodeRecorder : Feature
{
    private readonly RecordingWriter<NodeIdentity> _writer;
    private readonly StepRecorder<NodeIdentity> _steps;

    /// <summary>Begins to record a member, before its first step.</summary>
    public NodeRecorder(
        HostedMember member,
        string wire,
        Func<RecordingOptions, RecordingWriter<NodeIdentity>> open
    )
    {
        var (options, path) = (member.Options, member.Options.RecordingPath!);

        // A clock before 1970 is not set.
        var sinceEpoch = Math.Max(0, (member.Clock.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks);
        _writer = open(
            new RecordingOptions
            {
                StartedAt = sinceEpoch / TimeSpan.TicksPerMicrosecond,
                KeepsPayloads = options.RecordBroadcastPayloads,
                Wire = wire,
            }
        );
        _steps = new StepRecorder<NodeIdentity>(
            _writer,
            0,
            () => member.Clock.Now / TimeSpan.TicksPerMicrosecond,
            exception => Tell(member.Logger, path, exception)
        );
        Log.Recording(member.Logger, path);
        _steps.Start(member.Instance.Identity, options.ChooseRandomSeed(), options.Config);
        member.Instance.Observe(_steps);
    }

    public override void Stop()
    {
        _steps.Stop();
        _writer.Dispose();
    }

    private static void Tell(ILogger logger, string path, Exception exception)
    {
        if (exception is RecordingFullException)
        {
            Log.RecordingFull(logger, path, exception.Message);
        }
        else
        {
            Log.RecordingFailed(logger, exception, path);
        }
    }
}
