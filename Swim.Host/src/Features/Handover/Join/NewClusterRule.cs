namespace Swim.Host;

/// <summary>Whether a member may become the first ready member of a cluster in which no member is ready.</summary>
internal enum NewClusterVerdict
{
    NotFirst,

    /// <summary>A member that is no longer active may still bring items.</summary>
    AwaitsFormerSources,
    First,
}

/// <summary>R17.7: decides which member of a new cluster becomes ready first. <see cref="StateFetch"/> acts on the verdict.</summary>
/// <param name="waited">How long the member has been fetching.</param>
internal sealed class NewClusterRule(HostedMember member, StateSources sources, TimeSpan waited)
{
    /// <summary>Whether this member may become ready first. The first row that matches decides.</summary>
    public NewClusterVerdict Verdict =>
        this switch
        {
            { KnowsReadyMember: true } or { IsOldestOtherFetching: false } => NewClusterVerdict.NotFirst,
            { HasHandover: false } and ({ IsOldest: false } or { AwaitsAdmission: true }) =>
                NewClusterVerdict.NotFirst,
            { HasWaitedForAnswers: false, HaveAllAnswered: false } => NewClusterVerdict.NotFirst,
            { HasFormerSources: true } => NewClusterVerdict.AwaitsFormerSources,
            _ => NewClusterVerdict.First,
        };

    private bool KnowsReadyMember => sources.Ready.Any();
    private bool IsOldestOtherFetching => sources.FindOldest() is { } oldest && sources.IsFetching(oldest);
    private bool IsOldest => sources.FindOldest() is { } oldest && member.Identity.IsOlderThan(oldest);
    private bool HasHandover => sources.HasHandover;
    private bool HasFormerSources => sources.Former.Any();
    private bool AwaitsAdmission => member.Life.Now.Admission == Admission.Waiting;

    // A seed or a member that has not answered yet may be ready, even if its clock makes it look younger.
    private bool HasWaitedForAnswers => waited >= member.Options.Config.ProbeRtt / 2;
    private bool HaveAllAnswered =>
        member.Seeds.IsComplete && member.Seeds.Others.All(member.IsActive) && sources.AreAllFetching;
}
