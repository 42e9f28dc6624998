using System.Net;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>Compares what members believe, member by member.</summary>
internal sealed class BeliefComparison
{
    private const int MaxMembers = 100;
    private const int MaxLinks = 400;

    private readonly GatheredBeliefs _gathered;
    private readonly SwimSnapshot<NodeIdentity> _now;

    // By the member that believes it, this one first.
    private readonly OrderedDictionary<NodeIdentity, KnownRecords> _known = new(SameAddress.Instance);

    // The members on which they disagree, each with what most believe.
    private readonly Dictionary<NodeIdentity, string> _disputed = new(SameAddress.Instance);

    /// <param name="gathered">The answers, which may be a few seconds old.</param>
    /// <param name="now">What this member knows now, so that a removal shows at once.</param>
    public BeliefComparison(GatheredBeliefs gathered, SwimSnapshot<NodeIdentity> now)
    {
        _gathered = gathered;
        _now = now;

        foreach (var beliefs in gathered.Beliefs)
        {
            _known.TryAdd(beliefs.Observer, new KnownRecords(beliefs, now));
        }

        foreach (
            var member in _known.Values.SelectMany(known => known.Members).Distinct(SameAddress.Instance)
        )
        {
            // Where as many say one thing as another, this member is right.
            var verdicts = _known
                .Values.Select(known => VerdictOf(known.StatusOf(member)))
                .OfType<string>()
                .CountBy(verdict => verdict)
                .OrderByDescending(verdict => verdict.Value)
                .ToList();

            if (verdicts.Count > 1)
            {
                _disputed.Add(member, verdicts[0].Key);
            }
        }
    }

    /// <summary>All that is worth showing; what concerns the member in focus comes first, and always.</summary>
    public BeliefsView View(IPEndPoint? focus)
    {
        NodeIdentity[] first = focus is null ? [] : [NodeIdentity.Unknown(focus)];
        var name = focus?.ToString();
        var disputed = _disputed.Keys.Order();
        NodeIdentity[] observers = [_gathered.Own.Identity, .. _gathered.Asked];

        return new BeliefsView(
            _gathered.Time,
            [.. observers.Select(ViewOf)],
            _disputed.Count,
            [
                .. first
                    .Concat(disputed)
                    .Distinct(SameAddress.Instance)
                    .Take(MaxMembers)
                    .Select(member => new MemberBeliefsView(
                        member.EndPoint.ToString(),
                        NameOf(member),
                        [
                            .. observers.Select(observer =>
                                _known.GetValueOrDefault(observer)?.StatusOf(member)
                            ),
                        ]
                    )),
            ],
            [.. Links().OrderByDescending(link => link.From == name || link.To == name).Take(MaxLinks)],
            _gathered.Own.Members.Count + 1,
            [.. MissedMembers.Of(_gathered, _now).Select(ViewOfMissed)]
        );
    }

    private MissedView ViewOfMissed(MemberRecord<NodeIdentity> record) =>
        new(
            record.Identity.ToString(),
            record.Identity.EndPoint.ToString(),
            record.Incarnation,
            _now.IsCoveredByRemoval(record)
        );

    private ObserverView ViewOf(NodeIdentity observer)
    {
        var known = _known.GetValueOrDefault(observer);

        return new ObserverView(
            observer.EndPoint.ToString(),
            NameOf(observer),
            observer == _gathered.Own.Identity,
            known is not null,
            known?.CountOf("alive") + 1 ?? 0,
            known?.CountOf("suspect") ?? 0,
            known?.CountOf("down") ?? 0,
            known?.CountOf("left") ?? 0,
            known?.Beliefs.LocalHealth ?? 0,
            known?.Beliefs.IsImpaired ?? false,
            _disputed.Count(member =>
                VerdictOf(known?.StatusOf(member.Key)) is { } verdict && verdict != member.Value
            ),
            known?.Beliefs.IsComplete ?? false
        );
    }

    private IEnumerable<LinkView> Links() =>
        _known
            .Values.SelectMany(known =>
                known
                    .Beliefs.ImpairedLinks.Select(to => Link(known.Beliefs.Observer, to, "helpers"))
                    .Concat(known.Beliefs.Records.Select(record => Link(known.Beliefs.Observer, record)))
            )
            .OfType<LinkView>()
            .DistinctBy(link => (link.From, link.To));

    /// <summary>The link that a record says is at fault; null if it says nothing of links.</summary>
    private LinkView? Link(NodeIdentity observer, in MemberRecord<NodeIdentity> record) =>
        record.Status switch
        {
            // A suspicion names the member that got no answer, wherever it is heard of.
            MemberStatus.Suspect => Link(record.Accuser?.Identity ?? observer, record.Identity, "suspect"),

            // One that others reach did not crash.
            MemberStatus.Down when !record.HasLeft && IsReached(record.Identity) => Link(
                observer,
                record.Identity,
                "down"
            ),
            _ => null,
        };

    private LinkView Link(NodeIdentity from, NodeIdentity to, string state) =>
        new(from.EndPoint.ToString(), NameOf(from), to.EndPoint.ToString(), NameOf(to), state);

    private bool IsReached(NodeIdentity member) =>
        _known.ContainsKey(member) || _disputed.GetValueOrDefault(member) == "alive";

    private string? NameOf(NodeIdentity member) => _gathered.Own.GetMetadata(member).Name;

    /// <summary>
    /// A member that has left or is not known is gone, and nobody waits for it. A member that is down is still awaited, so an
    /// observer that does not know it, as after a restart, disagrees.
    /// </summary>
    private static string? VerdictOf(string? status) => status is "left" or "unknown" ? "gone" : status;

    /// <summary>The records of one member, by the address of the member that each is about.</summary>
    private sealed class KnownRecords(SwimBeliefs beliefs, SwimSnapshot<NodeIdentity> own)
    {
        private readonly Dictionary<NodeIdentity, string> _statuses = beliefs
            .Records.DistinctBy(record => record.Identity, SameAddress.Instance)
            .ToDictionary(
                record => record.Identity,
                record => ViewConversion.StatusOf(record, own.IsCoveredByRemoval(record)),
                SameAddress.Instance
            );

        public SwimBeliefs Beliefs => beliefs;

        public IEnumerable<NodeIdentity> Members => _statuses.Keys;

        public int CountOf(string status) => _statuses.Values.Count(each => each == status);

        /// <summary>What it believes of a member; null of itself, and where it may not have told all.</summary>
        public string? StatusOf(NodeIdentity member) =>
            _statuses.GetValueOrDefault(member)
            ?? (beliefs.IsComplete && !member.HasSameAddress(beliefs.Observer) ? "unknown" : null);
    }
}
