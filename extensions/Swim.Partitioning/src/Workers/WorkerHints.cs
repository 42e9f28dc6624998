using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Gives the hints about one kind of workers. Each new text is logged, so a text stays as it is while its problem lasts.</summary>
internal sealed class WorkerHints(IMemberContext member, WorkerSetup setup)
{
    private readonly Dictionary<string, string> _texts = [];

    /// <summary>Returns the problem that concerns no single key; null if there is none.</summary>
    public string? Update(MemberView view, string? obstacle, KeyReader reader, KeyGroup[] groups)
    {
        var name = setup.Name;
        var stuck = groups.SelectMany(group => group.Workers.Stuck).FirstOrDefault();
        var failing = groups.SelectMany(group => group.Workers.Failing).FirstOrDefault();
        var waiting = groups.Select(group => group.Lease.Status).FirstOrDefault(status => status.IsStuck);

        Keep(
            "obstacle",
            obstacle is null
                ? null
                : $"The workers {name} cannot run at this member. {obstacle.TrimEnd('.')}."
        );
        Keep(
            "filter",
            !view.IsSeeking && groups is [{ Lease.Candidates: [] }, ..]
                ? $"The workers {name} run nowhere, because their Filter chooses no member. Give a member the name or the tags that it asks for."
                : null
        );
        Keep("lease", waiting is null ? null : $"A worker {name} waits: {waiting.Reason}.");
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

        if (reader.Trouble != _texts.GetValueOrDefault("keys"))
        {
            Set("keys", reader.Trouble);
        }

        return _texts.GetValueOrDefault("obstacle")
            ?? _texts.GetValueOrDefault("filter")
            ?? _texts.GetValueOrDefault("lease")
            ?? reader.Trouble;
    }

    public void Clear() => _texts.Keys.ToList().ForEach(subject => Set(subject, null));

    private void Keep(string subject, string? text)
    {
        if (text is not null != _texts.ContainsKey(subject))
        {
            Set(subject, text);
        }
    }

    private void Set(string subject, string? text)
    {
        if (text is null)
        {
            _texts.Remove(subject);
        }
        else
        {
            _texts[subject] = text;
        }

        member.SetHint(SwimHintKind.WorkerTrouble, $"{subject} {setup.Name}", text);
    }
}
