using Microsoft.Extensions.Logging;
using Swim.Recording;

namespace Swim.Host;

/// <summary>
/// The recording of a node, which is its only member, number 0. It hands on each step at once, not by an errand, so that the recording has
/// all that the node did even if its process is killed.
/// </summary>
internal sealed class NodeRecorder : Feature
{
    private readonly HostedMember _member;
    private readonly RecordingWriter<NodeIdentity>? _writer;
    private readonly StepRecorder<NodeIdentity>? _steps;
    private Exception? _fault;

    /// <summary>Begins to record a member, before its first step.</summary>
    public NodeRecorder(
        HostedMember member,
        string wire,
        Func<RecordingOptions, RecordingWriter<NodeIdentity>> open
    )
    {
        var (options, path) = (member.Options, member.Options.RecordingPath!);
        _member = member;

        try
        {
            _writer = open(
                new RecordingOptions
                {
                    StartedAt = (long)member.Clock.Generation,
                    KeepsPayloads = options.RecordBroadcastPayloads,
                    Wire = wire,
                }
            );
        }
        catch (IOException exception)
        {
            Fail(exception);
            return;
        }

        _steps = new StepRecorder<NodeIdentity>(
            _writer,
            0,
            () => member.Clock.Now / TimeSpan.TicksPerMicrosecond,
            Fail
        );
        Log.Recording(member.Logger, path);
        _steps.Start(member.Instance.Identity, options.ChooseRandomSeed(), options.Config);
        member.Instance.Observe(_steps);
    }

    public override void Stop()
    {
        _steps?.Stop();
        _writer?.Dispose();
    }

    public override void Tick() =>
        _member.Notice(
            new Finding.Problem(
                SwimHintKind.NotSaved,
                "recording",
                $"Nothing is recorded until the next start. {_fault!.Message}"
            )
        );

    private void Fail(Exception exception)
    {
        (_fault, DueAt) = (exception, 0);
        Action<ILogger, string, string> log =
            exception is RecordingFullException ? Log.RecordingFull : Log.RecordingFailed;
        log(_member.Logger, _member.Options.RecordingPath!, exception.Message);
    }
}
