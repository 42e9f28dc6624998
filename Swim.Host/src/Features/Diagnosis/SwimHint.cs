using System.Net;
using System.Text.Json.Serialization;

namespace Swim.Host;

/// <summary>A current problem that an operator must fix, with advice on how to fix it.</summary>
/// <remarks>
/// <see cref="ISwimCluster.Hints"/> lists the hints. A hint disappears when its problem ends, or some minutes
/// after the last symptom.
/// </remarks>
/// <param name="Kind">The kind of the problem.</param>
/// <param name="Since">The time at which the problem was detected.</param>
/// <param name="Observer">The member that detected the problem.</param>
/// <param name="Member">
/// The address of the member that has the problem, which may be the observer itself.
/// </param>
/// <param name="Text">
/// One or two sentences for the operator, with the addresses involved and the option to change.
/// </param>
public sealed record SwimHint(
    SwimHintKind Kind,
    DateTimeOffset Since,
    NodeIdentity Observer,
    [property: JsonConverter(typeof(SwimValueJsonConverterFactory))] IPEndPoint Member,
    string Text
)
{
    /// <summary>Whether the member that detected the problem is also the one that has it.</summary>
    public bool IsOwn => Member.Equals(Observer.EndPoint);

    /// <summary>Whether it says that no other member answers the observer.</summary>
    internal bool IsOfIsolation =>
        Kind is SwimHintKind.CutOff or SwimHintKind.OthersGone or SwimHintKind.Silence;

    /// <summary>Whether it says that members cannot talk to each other, of which the troubles of features are mere symptoms.</summary>
    internal bool IsCause =>
        IsOfIsolation
        || Kind
            is SwimHintKind.NoAnswer
                or SwimHintKind.Refused
                or SwimHintKind.WrongAddress
                or SwimHintKind.AddressConflict
                or SwimHintKind.NoAddress
                or SwimHintKind.TcpBlocked;

    /// <summary>Its place among the hints that an operator reads: causes come first, and what may well be meant comes last.</summary>
    internal int Rank =>
        IsOfIsolation ? 0
        : IsCause ? 1
        : Kind is SwimHintKind.Stranger or SwimHintKind.NotAdmitted ? 2
        : Kind == SwimHintKind.NoSeeds ? 4
        : 3;

    /// <summary>
    /// Whether it says why the observer cannot talk to another member. A stranger at the address of a known member is that member with other
    /// keys or another cluster name.
    /// </summary>
    internal bool IsCauseAtOther(SwimSnapshot<NodeIdentity> snapshot) =>
        !IsOwn
        && (
            IsCause
            || (Kind == SwimHintKind.Stranger && snapshot.TryGetMember(NodeIdentity.Unknown(Member), out _))
        );

    /// <summary>The text with the names that the observer knew when it gave the hint.</summary>
    internal string? TextWithNames { get; init; }

    /// <summary>Returns the hint's text, with the names of members before their addresses.</summary>
    public override string ToString() => TextWithNames ?? Text;
}
