using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Swim.Yarp;

namespace Swim.Web.Tests.Forwarding;

/// <summary>
/// The field <c>Marks</c> of the header <c>Swim-Connection</c> (R29.4). The field holds the carried
/// features, which are the features of the client's connection that travel to the owner.
/// </summary>
public sealed class MarkBytesTests
{
    private const string Header =
        """{"Id":"c1","Local":null,"Tls":null,"Certificate":"","Items":null,"Marks":{"Swim.Web.Tests.Forwarding.MarkBytesTests\u002BVisit":{"Class":"Swim.Web.Tests.Forwarding.MarkBytesTests\u002BVisit","Fields":{"\u003CZone\u003Ek__BackingField":"dmz","\u003CLevel\u003Ek__BackingField":"7","\u003CIsOpen\u003Ek__BackingField":"True","\u003CDay\u003Ek__BackingField":"Friday","\u003CSince\u003Ek__BackingField":"2026-01-02T03:04:05.0000000Z","\u003CProxy\u003Ek__BackingField":"10.0.0.1","\u003CSession\u003Ek__BackingField":null}},"Swim.Web.Tests.Forwarding.MarkBytesTests\u002BDoor":{"Class":"Swim.Web.Tests.Forwarding.MarkBytesTests\u002BDoor","Fields":{},"Constant":"Front"},"Swim.Web.Tests.Forwarding.MarkBytesTests\u002BOpaque":null}} 1a8ff917ce2e867e922cadab7a278e460eeeae004dadb3f476ac1ae270dced80""";

    private static readonly HopTicket Ticket = new(7, [1, 2, 3], [], "shop", []);
    private static readonly Hop Hop = new(Ticket.Id, "https", Client: null, "00ff");

    private static readonly Visit Visited = new()
    {
        Zone = "dmz",
        Level = 7,
        IsOpen = true,
        Day = DayOfWeek.Friday,
        Since = new DateTime(2026, 1, 2, 3, 4, 5, DateTimeKind.Utc),
        Proxy = IPAddress.Parse("10.0.0.1"),
    };

    [Fact]
    public async Task Marks_have_plain_fields_or_the_name_of_a_constant_or_are_null()
    {
        await using var connection = new DefaultConnectionContext("c1");
        connection.Features.Set(Visited);
        connection.Features.Set(Door.Front);
        connection.Features.Set(new Opaque([]));
        var context = new DefaultHttpContext();
        context.Features.Set<IConnectionIdFeature>(connection);
        using var sent = new HttpRequestMessage();

        var described = new ClientConnection("c1", null, null, [], null, CarriedFeatures.Describe(context));
        described.Write(sent, Hop, Ticket.Signer);

        Assert.Equal(Header, sent.Headers.GetValues("Swim-Connection").Single());
    }

    [Fact]
    public void The_owner_copies_the_marks()
    {
        var received = new DefaultHttpContext { Request = { Headers = { ["Swim-Connection"] = Header } } };

        var marks = ClientConnection.Extract(received.Request, Hop, Ticket.Signer)!.Carried;

        Assert.Equal(Visited, CarriedFeatures.Copy(typeof(Visit), marks[$"{typeof(Visit)}"]!));
        Assert.Same(Door.Front, CarriedFeatures.Copy(typeof(Door), marks[$"{typeof(Door)}"]!));
        Assert.Null(marks[$"{typeof(Opaque)}"]);
    }

    // The header has the full names of these classes and of their fields, so they cannot be moved or renamed.
    private sealed record Visit
    {
        public string? Zone { get; init; }
        public int Level { get; init; }
        public bool IsOpen { get; init; }
        public DayOfWeek Day { get; init; }
        public DateTime Since { get; init; }
        public IPAddress? Proxy { get; init; }
        public Guid? Session { get; init; }
    }

    private sealed class Door
    {
        public static readonly Door Front = new();
    }

    private sealed record Opaque(List<string> Roles);
}
