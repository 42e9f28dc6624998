using Swim.AspNetCore;
using static Swim.AspNetCore.EnumNames;

namespace Swim.Compatibility.Tests.Lists;

/// <summary>The words that stand as values in JSON, such as <c>member-up</c>.</summary>
public sealed class NameListTests
{
    private static readonly NodeIdentity Member = new(new IPEndPoint(IPAddress.Loopback, 1), 1);

    [Fact]
    public void Every_name_of_the_release_still_stands_in_the_json() =>
        ReleasedList.AssertKept(
            "names",
            [
                .. All<SwimEventKind>("event", Hyphenated),
                .. All<SwimEventKind>("event of swim agent", Hyphenated),
                .. All<ChangeCause>("cause", Hyphenated),
                .. All<ConnectionState>("connection", Hyphenated),
                .. All<MemberStatus>("status", status => StatusOf(status, 0)),
                $"status {StatusOf(MemberStatus.Down, ushort.MaxValue)}",
                .. All<MessageKind>("message", NameOf),
                .. All<SwimError>("refused packet", reason => reason.ToString()),
                .. AlarmCounters.Read(Alarming(), 1, 1).Keys.Select(name => $"alarm {name}"),
                .. All<SwimCause>("cause of swim why", Hyphenated),
                .. All<EvidenceKind>("step of swim why", Hyphenated),
                .. All<SwimHintKind>("hint", Hyphenated),
            ]
        );

    private static IEnumerable<string> All<T>(string what, Func<T, string> name)
        where T : struct, Enum => Enum.GetValues<T>().Select(value => $"{what} {name(value)}");

    private static string StatusOf(MemberStatus status, ushort incarnation) =>
        ViewConversion.StatusOf(new MemberRecord<NodeIdentity>(Member, incarnation, status, null));

    private static string NameOf(MessageKind kind) =>
        ViewConversion.Convert([new SwimMessageCount(kind, 0, 0, 0, 0)]).Single().Kind;

    /// <summary>The figures of a member to which everything happened.</summary>
    private static SwimNodeStatistics Alarming() =>
        new(
            1,
            1,
            1,
            1,
            1,
            1,
            1,
            Enum.GetValues<SwimError>().ToDictionary(reason => reason, _ => 1L),
            1,
            1,
            1,
            1,
            1,
            []
        );
}
