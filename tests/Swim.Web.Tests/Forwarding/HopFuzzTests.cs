using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Swim.Yarp;

namespace Swim.Web.Tests.Forwarding;

/// <summary>R29.3, R29.4: the header of a forwarded request, which any client can write, and the ticket that another instance replies with.</summary>
public sealed class HopFuzzTests
{
    private readonly TicketIssuer _issuer = new(TimeProvider.System);

    private readonly ArrivedRequest _request = new(
        new DefaultHttpContext
        {
            Request = { Scheme = "https", Path = "/carts/7" },
            Connection = { RemoteIpAddress = IPAddress.Parse("2001:db8::1"), RemotePort = 4000 },
        }
    );

    [Fact]
    public void R29_3_A_changed_header_is_refused_unless_it_means_the_same() =>
        RandomRuns.Play(1, 1, randomSeed =>
        {
            var random = new Random(randomSeed);
            var signed = Hop.Sign(_issuer.Issue([], "shop", []), "GET", _request);
            byte[][] valid = [Encoding.Latin1.GetBytes($"{signed}")];

            for (var round = 0; round < 3000; round++)
            {
                var hop = Hop.Parse(Encoding.Latin1.GetString(Damage.OfAny(valid, random)));

                if (
                    hop is not null
                    && _issuer.SignerOf(hop.Ticket) is { } secret
                    && hop.IsSigned(secret, "GET", "/carts/7")
                )
                {
                    Assert.Equal(signed, hop);
                }
            }
        });

    [Fact]
    public void R29_4_A_changed_description_of_the_clients_connection_is_ignored() =>
        RandomRuns.Play(1, 1, randomSeed =>
        {
            var random = new Random(randomSeed);
            var ticket = _issuer.Issue([], "shop", []);
            var hop = Hop.Sign(ticket, "GET", _request);
            var signed = new ClientConnection(
                "1",
                "10.0.0.1:80",
                ClientHandshake.None,
                [1, 2],
                new() { ["zone"] = "sa" },
                []
            );
            using var message = new HttpRequestMessage();
            signed.Write(message, hop, ticket.Signer);
            var (name, values) = message.Headers.Single();
            byte[][] valid = [Encoding.Latin1.GetBytes(values.Single())];
            Assert.Equivalent(signed.Certificate, Take(valid[0], hop)!.Certificate);
            Assert.Null(Take(valid[0], hop with { Signature = "00ff" }));

            for (var round = 0; round < 1000; round++)
            {
                var damaged = Damage.OfAny(valid, random);
                Assert.True(Take(damaged, hop) is null || damaged.SequenceEqual(valid[0]));
            }

            ClientConnection? Take(byte[] header, Hop beside)
            {
                var request = new DefaultHttpContext().Request;
                request.Headers[name] = Encoding.Latin1.GetString(header);
                return ClientConnection.Extract(request, beside, ticket.Signer);
            }
        });

    [Fact]
    public void Any_ticket_is_refused_or_can_sign_and_address_a_request() =>
        RandomRuns.Play(1, 1, randomSeed =>
        {
            var random = new Random(randomSeed);
            var issued = new HopTicket(
                7,
                new byte[32],
                ["http://10.0.0.1:80", null, "https://[2001:db8::2]:443"],
                "shop",
                ["0.0.0.0:80", "[::1]:443"]
            );
            byte[][] valid = [JsonSerializer.SerializeToUtf8Bytes(issued, HopTicketJson.Default.HopTicket)];
            Assert.NotNull(TryRead(valid[0]));

            for (var round = 0; round < 1000; round++)
            {
                if (TryRead(Damage.OfAny(valid, random)) is { } ticket)
                {
                    Assert.NotNull(Hop.Parse($"{Hop.Sign(ticket, "GET", _request)}"));
                    Assert.All(ticket.EndPoints, text => IPEndPoint.Parse(text));
                    var address = OwnListeners.Choose(ticket.Listeners, 0, "https");
                    Assert.True(address is null || Uri.TryCreate(address, UriKind.Absolute, out _), address);
                }
            }
        });

    private static HopTicket? TryRead(byte[] reply)
    {
        try
        {
            return HopTicket.Read(reply);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
