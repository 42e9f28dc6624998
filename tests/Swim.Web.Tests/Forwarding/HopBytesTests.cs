using System.Net.Security;
using System.Security.Authentication;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Swim.Yarp;

namespace Swim.Web.Tests.Forwarding;

/// <summary>The ticket and the description of a client's connection, as instances write and read them.</summary>
public sealed class HopBytesTests
{
    private static readonly HopTicket Ticket = new(
        7,
        [1, 2, 3],
        ["http://10.0.0.2:80", null],
        "shop",
        ["[::]:80", "127.0.0.1:9090"]
    );

    [Fact]
    public void A_ticket_lists_the_listeners_of_its_issuer()
    {
        const string Json =
            """{"Id":7,"Secret":"AQID","Listeners":["http://10.0.0.2:80",null],"Application":"shop","EndPoints":["[::]:80","127.0.0.1:9090"]}""";

        Assert.Equal(Json, JsonSerializer.Serialize(Ticket, HopTicketJson.Default.HopTicket));
        Assert.Equivalent(Ticket, HopTicket.Read(Encoding.UTF8.GetBytes(Json)), strict: true);
    }

    [Fact]
    public void The_connection_of_a_client_is_signed_JSON()
    {
        const string Header =
            """{"Id":"c1","Local":"10.0.0.2:443","Tls":{"Protocol":12288,"NegotiatedCipherSuite":4865,"HostName":"shop","Cipher":1,"CipherStrength":2,"Hash":3,"HashStrength":4,"KeyExchange":5,"KeyExchangeStrength":6},"Certificate":"BAU=","Items":{"zone":"sdmz","port":"i2","open":"bTrue"},"Marks":{}} e9dabd5a7a84642318131c15b28bbfd2173a9b70704f1a62b6eaa545430de6b6""";
        var hop = new Hop(Ticket.Id, "https", Client: null, "00ff");
        var items = new ConnectionItems(null)
        {
            Items =
            {
                ["zone"] = "dmz",
                ["port"] = 2,
                ["open"] = true,
            },
        };
        var handshake = new ClientHandshake(
            SslProtocols.Tls13,
            TlsCipherSuite.TLS_AES_128_GCM_SHA256,
            "shop",
            1,
            2,
            3,
            4,
            5,
            6
        );
        var connection = new ClientConnection(
            "c1",
            "10.0.0.2:443",
            handshake,
            [4, 5],
            ConnectionItems.Describe(items),
            []
        );
        using var sent = new HttpRequestMessage();
        var received = new DefaultHttpContext { Request = { Headers = { ["Swim-Connection"] = Header } } };

        connection.Write(sent, hop, Ticket.Signer);
        var read = ClientConnection.Extract(received.Request, hop, Ticket.Signer)!;

        Assert.Equal([Header], sent.Headers.GetValues("Swim-Connection"));
        Assert.Equal(connection.Certificate, read.Certificate);
        Assert.Equal(items.Items, new ConnectionItems(read.Items).Items);
        Assert.Equal(
            connection,
            read with
            {
                Certificate = connection.Certificate,
                Items = connection.Items,
                Carried = connection.Carried,
            }
        );
    }
}
