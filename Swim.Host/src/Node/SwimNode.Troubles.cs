namespace Swim.Host;

/// <content>What a node notices of troubles, and the hints that follow from it.</content>
public sealed partial class SwimNode
{
    private readonly EvidenceLog _evidence;

    /// <inheritdoc/>
    public IReadOnlyList<SwimEvidence> Evidence => _evidence.Read();

    /// <inheritdoc/>
    public IReadOnlyList<SwimHint> Hints => _loop.Hints.Current;

    /// <inheritdoc cref="JoinHints.IsUnanswered"/>
    internal bool IsUnanswered => _loop.Hints.IsUnanswered;

    /// <inheritdoc/>
    public void SetHint(SwimHintKind kind, string subject, string? text) =>
        _loop.Hints.Set(kind, subject, text);

    private void ReportStart()
    {
        var form = _guard.Credentials.Sending is null ? "plain" : "encrypted";
        Log.Started(_logger, Identity, _options.ClusterName, _transport.LocalEndPoint, form);
        _seeds.Checked += fault => SetHint(SwimHintKind.BadSeeds, "", fault);
        _loop.Hints.Begin(
            _seeds.AreNone ? false
            : _options.Seeds.Any(seed => seed.Literal is not null) ? true
            : null
        );
    }

    /// <summary>A member that speaks while it is Down was paused, or does not get the answers.</summary>
    private void Diagnose(NodeIdentity member)
    {
        var evidence = Evidence;

        // After a split that is over, many speak at once, and all of them have answered before.
        if (
            evidence.Any(piece =>
                piece.Kind == EvidenceKind.ProbeFailed
                && !piece.HasAnswered
                && piece.Member.HasSameAddress(member)
            )
            && SwimExplanation.Of(member.EndPoint, evidence) is { Cause: SwimCause.WrongAddress } explanation
        )
        {
            _loop.Hints.Unreachable(member, explanation.Summary);
        }
    }

    private EvidenceLog CreateEvidenceLog()
    {
        _telemetry.ConnectionRefused = member => Note(EvidenceKind.OwnConnectionRefused, member);
        _telemetry.SendRefused = member => Note(EvidenceKind.OwnSendFailure, member);
        return new EvidenceLog(_options.TimeProvider, Diagnose) { IsolationChanged = HintAtIsolation };
    }

    /// <summary>Seeds and Down members are asked without end, and would fill the log.</summary>
    private void Note(EvidenceKind kind, NodeIdentity member)
    {
        if (Snapshot.TryGetMember(member, out var record) && record.IsActive)
        {
            _evidence.Note(kind, Identity, record.Identity);
        }
    }

    private void HintAtIsolation(SwimEvidence piece)
    {
        if (piece.Kind == EvidenceKind.OwnContact)
        {
            _loop.Hints.EndIsolation();
            return;
        }

        var isolation = new Isolation(piece, Evidence);
        var kind = isolation.Cause switch
        {
            SwimCause.Partition => SwimHintKind.CutOff,
            SwimCause.OthersGone => SwimHintKind.OthersGone,
            _ => SwimHintKind.Silence,
        };
        _loop.Hints.Isolated(kind, isolation.Summary);
    }
}
