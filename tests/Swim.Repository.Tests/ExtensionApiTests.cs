namespace Swim.Repository.Tests;

/// <summary>An extension reaches its member only through the extension API, because a cast to a class of the host fails without a word.</summary>
public sealed class ExtensionApiTests
{
    // What extensions may use beside the folder Extending and the public API. None of these runs a member.
    private static readonly string[] Helpers =
    [
        // These types find the context, and register with the host.
        "ExtensionStarter",
        "FirstTagEditor",
        "IMemberHealthCheck",
        "MemberContexts",
        // These types are values of the view, or read a snapshot.
        "KnownSeeds",
        "Leaving",
        "MemberNames",
        "MemberOffer",
        "MemberSilence",
        "MemberTags",
        "MemberTraits",
        "Moment",
        "Permit",
        "Seniority",
        "ServiceTag",
        "Standing",
        "Standings",
        // These types hold what the database witness has concluded, and ask the witness.
        "MemberWitness",
        "OwnReservations",
        "ProcessEnds",
        "WatchedRow",
        "WitnessReservations",
        "WitnessRead",
        "WitnessVotes",
        // These types are the production checks, and what the doctor asks of those checks.
        "ApplicationStart",
        "BeliefsFormat",
        "Checkup",
        "CheckupFinding",
        "CheckupReport",
        "FailedCarriers",
        "MemberSettings",
        "OptionsWatch`1",
        "ProductionCheck",
        // These types count and show.
        "AttributeValues",
        "LogThrottle",
        "MemberMeter",
        "MemberPages",
        "MessageErrors",
        "MessageInstruments",
        "ObservedSet`1",
        "PageDocument",
        "PageJson",
        "PageOrder",
        "PageQuery",
        "PrintableText",
        "TableLayout`1",
        // These types check arguments, and read or write bytes.
        "Bounds",
        "FieldReader",
        "FieldWriter",
        "ItemReader`1",
        "ItemWriter`1",
        "NetworkSet",
        "TextFile",
        // These types start threads and queue work in a way that outlasts a shortage of threads.
        "Pool",
        "ThreadStarter",
    ];

    [Fact]
    public void Extensions_use_only_the_extension_API_the_public_interfaces_and_these_helpers_of_the_host()
    {
        var host = Project.Production.Single(project => project.Name == "Swim.Host");
        var rooms = new Rooms(host);
        var used =
            from project in Project.Production
            where project.File.StartsWith("extensions", StringComparison.Ordinal)
            from use in TypeUses.In(project.Assembly)
            where use.Used.Assembly == host.Assembly
            where use.Used.Name == "SwimNode" || !(use.Used.IsVisible || rooms.Of(use.Used) == "Extending")
            select use.Used.Name;

        Offenders.AssertNone(used.Except(Helpers));
        Offenders.AssertNone(Helpers.Except(used));
    }
}
