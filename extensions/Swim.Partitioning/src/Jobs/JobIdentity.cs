using System.Runtime.CompilerServices;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Tells a job from others, and names its lease and its states. Hashes keep those names short.</summary>
/// <param name="Name">The name in the log, in states and for <see cref="ClusterJob.RunNowAsync"/>.</param>
/// <param name="Family">The hash that jobs with this name have in common.</param>
/// <param name="Kind">
/// The hash of the job's class if the class gave the job its name, the hash of the filter for a function without a name, and otherwise the hash of an empty
/// text. <see cref="LeaseChoice"/> can replace it.
/// </param>
internal sealed record JobIdentity(string Name, string Family, string Kind)
{
    private const int MaxNameInKey = 76;

    // The lookup is cached per offer, because each of thousands of jobs asks about the same offers.
    private static readonly ConditionalWeakTable<MemberOffer, ILookup<string, string>> KindsByFamily = [];

    public LeaseId LeaseId => new(Convert.ToUInt64(Family, 16), Convert.ToUInt64(Kind, 16));

    /// <inheritdoc cref="LeaseId.Name"/>
    public string LeaseName => $"swim:lease/{Family}/{Kind}";

    /// <summary>The capability of a member that has the job, and runs it without a lease.</summary>
    public string TurnName => $"swim:turn/{Family}/{Kind}";

    /// <summary>Whether the job is a leader election.</summary>
    public bool IsLeader { get; private init; }

    /// <summary>For a job that differs from an earlier job only in its filter, the lease name of the earlier job; otherwise null.</summary>
    private string? PlainLeaseName { get; init; }

    /// <summary>Whether the application has named the job, so that its kind says nothing about its class.</summary>
    private bool IsNamed { get; init; }

    public static JobIdentity Named(string name) => new(name, HashOf(name), HashOf("")) { IsNamed = true };

    public static JobIdentity OfClass(Type job) =>
        new(
            job.Name,
            HashOf(job.Name),
            HashOf($"{job.Namespace} {job.DeclaringType?.Name} {job.Assembly.GetName().Name}")
        );

    /// <summary>
    /// Returns the identity of a function without a name. All such functions with the same filter share a lease, because a method's name may differ between two
    /// builds or members that must still run the job only once.
    /// </summary>
    public static JobIdentity OfFunction(string method, MemberFilter filter) =>
        new(method, HashOf("\0function"), HashOf(FilterText.Of(filter)));

    /// <summary>The identity of a further job of this name, which has a lease of its own because its filter differs.</summary>
    public JobIdentity For(MemberFilter filter) =>
        this with
        {
            Family = HashOf($"{Family} {FilterText.Of(filter)}"),
            PlainLeaseName = LeaseName,
        };

    /// <summary>R22.18: the same job under another lease of its name.</summary>
    public JobIdentity WithKind(ulong kind) => this with { Kind = $"{kind:x16}" };

    public static JobIdentity OfLeader(string name) =>
        new(name, HashOf($"\0leader {name}"), HashOf("")) { IsLeader = true };

    /// <summary>The name, shortened if it does not fit into the key of a state.</summary>
    public static string KeyNameOf(string name) =>
        name.Length <= MaxNameInKey ? name : $"{name[..(MaxNameInKey - 17)]}~{HashOf(name)}";

    /// <summary>
    /// The name under which this job keeps its states if a different job has the same name. It follows the class, because the order in which applications
    /// start decides which of them has the default lease.
    /// </summary>
    public string OwnKeyNameAt(MemberMetadata own) =>
        KeyNameOf(IsNamed && MarkAt(own) is { } mark ? $"{Name}~{mark.FirstClass:x8}" : $"{Name}~{Kind}");

    public WorkMark? MarkAt(MemberMetadata member) => Origin.Of(member)?.MarkOf((uint)LeaseId.Family);

    /// <inheritdoc cref="Origin.HaveSameWork"/>
    public bool? IsSameAt(MemberMetadata own, MemberMetadata member) =>
        Origin.HaveSameWork(own, member, (uint)LeaseId.Family);

    /// <summary>Whether a member has a different job of the same name.</summary>
    public bool HasNamesakeAt(MemberMetadata own, MemberMetadata member) =>
        !IsSameAt(own, member)
        ?? KindsByFamily.GetValue(member.Offer, KindsIn)[Family].Any(kind => kind != Kind);

    /// <summary>R22.12: whether a member runs this job without a lease, and so knows who else has it only from the names in their offers.</summary>
    public bool NeedsNameAt(MemberMetadata member) => member.Capabilities.Contains(TurnName);

    /// <summary>R22.7: whether a member may run this job when it is the oldest, without asking for the lease.</summary>
    public bool RunsWithoutLeaseAt(MemberMetadata member) =>
        member.Capabilities.Contains(TurnName) || HasOnlyPlainLease(member);

    /// <summary>Whether the offer of a member names this job.</summary>
    public bool MayRunAt(MemberMetadata member) =>
        member.Offer.Subscriptions.ContainsKey(LeaseName) || RunsWithoutLeaseAt(member);

    /// <summary>
    /// Whether a member runs this job under the lease name without a filter. That happens during a deployment that registers another filter first.
    /// </summary>
    private bool HasOnlyPlainLease(MemberMetadata member) =>
        PlainLeaseName is not null
        && member.Offer.Subscriptions.ContainsKey(PlainLeaseName)
        && !member.Offer.Subscriptions.ContainsKey(LeaseName);

    private static ILookup<string, string> KindsIn(MemberOffer offer) =>
        offer
            .Subscriptions.Keys.Concat(offer.Capabilities)
            .Select(name => name.Split('/'))
            .Where(parts => parts is ["swim:lease" or "swim:turn", _, _])
            .ToLookup(parts => parts[1], parts => parts[2]);

    public static string HashOf(string text) => $"{NameHash.Of(text):x16}";
}
