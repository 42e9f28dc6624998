using System.Buffers.Text;
using System.Runtime.CompilerServices;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>R22.18: what a member announces about a job or a kind of workers that is a class. All values are hashes.</summary>
/// <param name="Name">The name of the work.</param>
/// <param name="Class">The class of the work at this member.</param>
/// <param name="FirstClass">The class that the work had in this application before any deployment moved it.</param>
/// <param name="Lease">Which of the leases of that name the member uses.</param>
internal readonly record struct WorkMark(uint Name, uint Class, uint FirstClass, ulong Lease)
{
    public const int Size = 20;

    /// <summary>Whether two applications have the same class, also while only one of them has been deployed with a move of that class.</summary>
    public bool SharesClassWith(WorkMark other) =>
        Class == other.Class
        || Class == other.FirstClass
        || FirstClass == other.Class
        || FirstClass == other.FirstClass;
}

/// <summary>R22.18: the application of a member, and the classes of its work. Section 14 of the wire format has the text.</summary>
/// <param name="application">The hash of the application's name; 0 if the member has none, as a <see cref="SwimNode"/> does.</param>
internal sealed class Origin(uint application, IEnumerable<WorkMark> marks)
{
    // Each text is read once, although every job asks about every member.
    private static readonly ConditionalWeakTable<string, Origin?> Known = [];

    private readonly ILookup<uint, WorkMark> _marks = marks.ToLookup(mark => mark.Name);

    private uint Application => application;

    /// <summary>Returns the origin of a member; null if the member has announced none.</summary>
    public static Origin? Of(MemberMetadata member) =>
        member.Offer.Origin is { } text ? Known.GetValue(text, Parse) : null;

    /// <summary>Whether two members are known to be different programs.</summary>
    public static bool AreDifferentPrograms(MemberMetadata one, MemberMetadata other) =>
        (Of(one), Of(other)) is ({ } first, { } second)
        && first.Application != second.Application
        && first.Application != 0
        && second.Application != 0;

    /// <summary>Whether two members are known to be different programs, or have different values of <c>InstanceOf</c>.</summary>
    public static bool AreDifferentApplications(MemberMetadata one, MemberMetadata other) =>
        AreDifferentPrograms(one, other)
        || (
            one.Tags.TryGetValue(ServiceTag.Key, out var service)
            && other.Tags.GetValueOrDefault(ServiceTag.Key, service) != service
        );

    /// <summary>
    /// Whether the work of one name is the same at two members, because they have the same class, or are the same application. Returns null if either has no
    /// mark for that name.
    /// </summary>
    public static bool? HaveSameWork(MemberMetadata one, MemberMetadata other, uint name) =>
        Of(one)?.MarkOf(name) is { } first && Of(other)?.MarkOf(name) is { } second
            ? first.SharesClassWith(second) || !AreDifferentApplications(one, other)
            : null;

    /// <summary>Returns the mark of the work with a name. Returns null if there are several, because nothing tells which of them another member has.</summary>
    public WorkMark? MarkOf(uint name) => _marks[name].Count() == 1 ? _marks[name].First() : null;

    public override string ToString()
    {
        var writer = new FieldWriter(sizeof(uint) + (WorkMark.Size * _marks.Sum(named => named.Count())));
        writer.WriteNumber(application);

        foreach (var mark in _marks.SelectMany(named => named))
        {
            writer.WriteNumber(mark.Name);
            writer.WriteNumber(mark.Class);
            writer.WriteNumber(mark.FirstClass);
            writer.WriteNumber(mark.Lease);
        }

        return Base64Url.EncodeToString(writer.Written);
    }

    public static Origin? Parse(string text)
    {
        if (!Base64Url.IsValid(text))
        {
            return null;
        }

        var reader = new FieldReader(Base64Url.DecodeFromChars(text));
        var application = reader.ReadNumber<uint>();
        List<WorkMark> marks = [];

        while (reader.Rest.Length >= WorkMark.Size)
        {
            marks.Add(
                new(
                    reader.ReadNumber<uint>(),
                    reader.ReadNumber<uint>(),
                    reader.ReadNumber<uint>(),
                    reader.ReadNumber<ulong>()
                )
            );
        }

        return reader.HasFailed ? null : new(application, marks);
    }
}
