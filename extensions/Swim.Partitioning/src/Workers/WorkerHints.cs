using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Gives the hints about one kind of workers. Each new text is logged, so a text stays as it is while its problem lasts.</summary>
internal sealed class WorkerHints(IMemberContext member, WorkerSetup setup)
{
    private readonly Dictionary<string, (string Text, bool MayBeNormal)> _hints = [];
    private readonly WaitTimer _wait = new();

    /// <summary>When the log reports the present wait for other members; null if no such entry is pending.</summary>
    public TimeSpan? DueAt => _wait.OverdueAt;

    /// <summary>Returns the problem that concerns no single key; null if there is none.</summary>
    public string? Update(
        MemberView view,
        string? obstacle,
        KeyReader reader,
        KeyGroup[] groups,
        TimeSpan now
    )
    {
        var name = setup.Name;
        var stuck = groups.SelectMany(group => group.Workers.Stuck).FirstOrDefault();
        var failing = groups.SelectMany(group => group.Workers.Failing).FirstOrDefault();
        var waiting = groups.Select(group => group.Lease.Status).FirstOrDefault(status => status.IsStuck);
        var awaitsAdmission = obstacle is not null && obstacle == view.Permit.Obstacle;
        _wait.Update(awaitsAdmission || waiting is not null, now);

        Keep(
            "obstacle",
            obstacle is null
                ? null
                : $"The workers {name} cannot run at this member. {obstacle.TrimEnd('.')}.",
            mayBeNormal: awaitsAdmission && !_wait.IsOverdue
        );
        Keep(
            "filter",
            !view.IsSeeking && groups is [{ Lease.Candidates: [] }, ..]
                ? $"The workers {name} run nowhere, because their Filter chooses no member. Give a member the name or the tags that it asks for."
                : null
        );
        Keep(
            "lease",
            waiting is null ? null : $"A worker {name} waits: {waiting.Reason}.",
            mayBeNormal: !_wait.IsOverdue
        );
        Keep(
            "failing",
            failing is null
                ? null
                : $"Workers {name} fail at this member, and are started again. {failing.Error}"
        );
        Keep(
            "stuck",
            stuck is null
                ? null
                : $"The worker {name} for {PrintableText.Quoted(stuck.Key)} still runs {setup.Options.SettleTime.TotalSeconds} s after it was cancelled, which can hold up other keys. Pass its CancellationToken on, or raise SettleTime."
        );

        if (reader.Trouble != TextOf("keys"))
        {
            Set("keys", reader.Trouble);
        }

        return TextOf("obstacle") ?? TextOf("filter") ?? TextOf("lease") ?? reader.Trouble;
    }

    public void Clear() => _hints.Keys.ToList().ForEach(subject => Set(subject, null));

    private string? TextOf(string subject) => _hints.GetValueOrDefault(subject).Text;

    private void Keep(string subject, string? text, bool mayBeNormal = false)
    {
        var stands = _hints.TryGetValue(subject, out var hint);

        if (text is not null != stands || (hint.MayBeNormal && !mayBeNormal))
        {
            Set(subject, text, mayBeNormal);
        }
    }

    private void Set(string subject, string? text, bool mayBeNormal = false)
    {
        if (text is null)
        {
            _hints.Remove(subject);
        }
        else
        {
            _hints[subject] = (text, mayBeNormal);
        }

        member.SetHint(SwimHintKind.WorkerTrouble, $"{subject} {setup.Name}", text, mayBeNormal);
    }
}
