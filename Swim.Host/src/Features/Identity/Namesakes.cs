namespace Swim.Host;

/// <summary>
/// Reports in the metadata that a younger active member has the name of this one. Without that report, the others cannot tell two running
/// members with one name from a member that crashed and came back at another address, until the crash is detected. It also warns
/// if both members stay.
/// </summary>
internal sealed class Namesakes(HostedMember member, string name) : Feature
{
    // How long two members may share a name before the warning. In a deployment, a member and its successor share a name for a short time.
    private static readonly TimeSpan UsualOverlap = TimeSpan.FromMinutes(1);

    private readonly HashSet<NodeIdentity> _younger = [];
    private long _warnAt = MemberClock.Never;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.HasBefore)
        {
            _younger.Remove(occurred.Before.Identity);
        }

        if (occurred.HasAfter && IsYoungerNamesake(occurred.After, snapshot))
        {
            _younger.Add(occurred.After.Identity);
        }

        if (_younger.Count > 0 != member.Metadata.Traits.HasNamesake)
        {
            DueAt = 0;
        }
    }

    public override void Tick()
    {
        var hasNamesake = _younger.Count > 0;

        if (hasNamesake != member.Metadata.Traits.HasNamesake)
        {
            member.Metadata.Traits = member.Metadata.Traits with { HasNamesake = hasNamesake };
            member.Metadata.SayTraits();
            _warnAt = member.Clock.After(hasNamesake ? UsualOverlap : null);
        }
        else if (hasNamesake && member.Clock.Now >= _warnAt)
        {
            _warnAt = MemberClock.Never;
            Log.NameIsShared(member.Logger, _younger.First().EndPoint, PrintableText.Of(name));
        }

        DueAt = hasNamesake ? _warnAt : MemberClock.Never;
    }

    private bool IsYoungerNamesake(MemberRecord<NodeIdentity> other, SwimSnapshot<NodeIdentity> snapshot) =>
        other.IsActive
        && !other.Identity.HasSameAddress(snapshot.Identity)
        && other.Identity.Generation >= snapshot.Identity.Generation
        && snapshot.SummaryOf(other.Identity).Name == name;
}
