using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using System.Text.RegularExpressions;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.Forwarding;

/// <summary>Each request is sent to the owner and through another instance. Status, headers, body and trailers must be equal.</summary>
public sealed partial class DifferentialTests(TwinApplication twins) : IClassFixture<TwinApplication>
{
    private static readonly string[] Protocols = ["http1", "http2", "https1", "https2"];

    // Each case begins with what the owner's answer must contain, so that none passes because both ways fail alike.
    private static readonly Case[] Cases =
    [
        new(
            "GET /see/a%2Fb%20c?q=%26&q=2",
            "b HTTP/",
            null,
            "Upgrade-Insecure-Requests: 1",
            "Cookie: a=1; b=2",
            "X-Forwarded-For: 192.0.2.1"
        ),
        new("GET /see/%252e%252e/x", "/see/%2e%2e/x"),
        new("HEAD /see/x", "200"),
        new("OPTIONS /see/x", "204", null, "Origin: http://front", "Access-Control-Request-Method: PUT"),
        new("GET /nonce", "the nonce", null, "Origin: http://front"),
        new("GET /long", "gzip", null, "Accept-Encoding: gzip"),
        new("GET /json", "19999]"),
        new("GET /file", "206", null, "Range: bytes=10-19"),
        new("GET /file", "304", null, "If-None-Match: \"1\""),
        new("GET /cached", "200"),
        new("GET /limited", "200"),
        new("GET /slow", "504"),
        new("GET /throw", "sorry"),
        new("GET /code/204", "204"),
        new("GET /code/404", "page 404"),
        new("GET /code/421", "page 421"),
        new("GET /redirect", "/elsewhere?a=%20"),
        new("GET /session", ".AspNetCore.Session="),
        new("GET /trailers", "body"),
        new("POST /item", "deleted", null, "X-Http-Method-Override: DELETE"),
        new("POST /item", "deleted tea", () => Form("tea")),
        new("POST /item", "deleted xxx", () => Form(new('x', 100_000))),
        new("POST /item", "deleted tea", Upload),
        new("POST /hash", "200", () => Bytes(0)),
        new("POST /hash", "200", () => Bytes(1_000_000)),
        new("POST /hash", "200", () => Bytes(1000), "Transfer-Encoding: chunked"),
        new("POST /hash", "200", Compressed),
        new("POST /small", "refused with 413", () => Bytes(101)),
        new("POST /small", "refused with 413", () => Bytes(101), "Transfer-Encoding: chunked"),
        new("POST /hash", "200", () => Bytes(1000), "Expect: 100-continue"),
        new("POST /hash", "200", () => Bytes(100_000), "Expect: 100-continue"),
        new("POST /bound", "413", () => Bytes(3_000_000), "Expect: 100-continue"),
        new("POST /early", "403", () => Bytes(1_000_000), "Expect: 100-continue"),
        new("POST /early", "403", () => Bytes(1_000_000)),
        new("POST /blocking", "50000", () => Bytes(50_000)),
        new("HEAD /sent", "Content-Length: 1000"),
        new("GET /sent", "Set-Cookie: a=1, b=2"),
        new("POST /lifted", "200", () => Bytes(3_000_000)),
    ];

    public static MatrixTheoryData<string, string> Ways => new(Protocols, ["/route/7", "/callback/7"]);

    [Theory, MemberData(nameof(Ways))]
    [Trait("Tier", "Slow")]
    public async Task Middleware_and_endpoints_answer_alike(string protocol, string group)
    {
        using var client = new HttpClient(twins.CreateHandler());

        // The first request fills the output cache, and its answer has other headers than those from the cache.
        using var filling = RequestOf(twins.Owner, protocol, group, new("GET /cached", ""));
        (await client.SendAsync(filling, Deadline.Token)).Dispose();

        foreach (var one in Cases)
        {
            await CompareAsync(client, protocol, group, one);
        }
    }

    [Theory]
    [InlineData("http1")]
    [InlineData("https2")]
    [Trait("Tier", "Slow")]
    public async Task An_endpoint_that_starts_its_response_can_still_read_a_long_body(string protocol)
    {
        using var client = new HttpClient(twins.CreateHandler());

        await CompareAsync(client, protocol, "/route/7", new("POST /started", "200", () => Bytes(20_000)));
    }

    [Theory]
    [InlineData("http2", "application/grpc")]
    [InlineData("https2", "application/grpc")]
    [InlineData("http1", "application/grpc-web")]
    [InlineData("https1", "application/grpc-web")]
    [InlineData("https2", "application/grpc-web")]
    public async Task Calls_of_gRPC_and_their_errors_are_alike(string protocol, string type)
    {
        using var client = new HttpClient(twins.CreateHandler());

        await CompareAsync(
            client,
            protocol,
            "",
            new("POST /Echo/Say", "x-sum", () => Frames(0, 0, 0, 0, 1, 7, 0, 0, 0, 0, 1, 8), "TE: trailers")
        );
        await CompareAsync(
            client,
            protocol,
            "",
            new("POST /Echo/Say", "empty", () => Frames(0, 0, 0, 0, 0), "TE: trailers")
        );

        HttpContent Frames(params byte[] bytes) =>
            new ByteArrayContent(bytes) { Headers = { ContentType = new(type) } };
    }

    [Theory, MemberData(nameof(Ways))]
    public async Task An_event_stream_opens_before_its_first_event(string protocol, string group)
    {
        using var client = new HttpClient(twins.CreateHandler());

        Assert.Equal(await HeadAsync(twins.Owner), await HeadAsync(twins.Entry));

        async Task<string> HeadAsync(Shard shard)
        {
            using var request = RequestOf(shard, protocol, group, new("GET /events", ""));
            using var response = await client
                .SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Deadline.Token)
                .Within("the stream opens");
            return HeadOf(response);
        }
    }

    [Theory, MemberData(nameof(Ways))]
    public async Task A_websocket_has_the_same_protocol_messages_and_end(string protocol, string group)
    {
        using var client = new HttpMessageInvoker(twins.CreateHandler());

        Assert.Equal("chat hi PolicyViolation enough", await TalkAsync(twins.Owner));
        Assert.Equal("chat hi PolicyViolation enough", await TalkAsync(twins.Entry));

        async Task<string> TalkAsync(Shard shard)
        {
            using var socket = new ClientWebSocket
            {
                Options =
                {
                    HttpVersion = VersionOf(protocol),
                    HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact,
                },
            };
            socket.Options.AddSubProtocol("chat");
            socket.Options.SetRequestHeader("Host", "shop.example");
            var buffer = new byte[10];
            await socket.ConnectAsync(
                new($"ws{TwinApplication.UrlOf(shard, protocol)[4..]}{group}/socket"),
                client,
                Deadline.Token
            );
            await socket.SendAsync("hi"u8.ToArray(), WebSocketMessageType.Text, true, Deadline.Token);
            var text = Encoding.UTF8.GetString(
                buffer,
                0,
                (await socket.ReceiveAsync(buffer, Deadline.Token)).Count
            );
            await socket.ReceiveAsync(buffer, Deadline.Token);
            return $"{socket.SubProtocol} {text} {socket.CloseStatus} {socket.CloseStatusDescription}";
        }
    }

    [Theory]
    [InlineData("/route/7")]
    [InlineData("/callback/7")]
    [Trait("Tier", "Slow")]
    public async Task A_request_holds_no_permit_while_it_is_forwarded(string group)
    {
        using var client = new HttpClient(twins.CreateHandler());
        using var held = await client.GetAsync(
            $"{twins.Entry.Url}{group}/held",
            HttpCompletionOption.ResponseHeadersRead,
            Deadline.Token
        );

        var name = await client
            .GetStringAsync($"{twins.Entry.Url}/unheld", Deadline.Token)
            .Within("the entry has a permit");

        Assert.Equal("a", name);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Random_targets_reach_the_same_endpoint_with_the_same_path()
    {
        string[] pieces =
        [
            "/",
            "/",
            "a",
            ".",
            "..",
            "%2e",
            "%252e",
            "%2F",
            "%252F",
            "%25",
            "%",
            "%ff",
            "%C3%A9",
            "\x7f",
            "\\",
            "?",
            "&b=",
            "#",
            "+",
            ";",
            "\"",
        ];
        var random = new Random(1);

        for (var round = 0; round < 300; round++)
        {
            var origin = random.Next(3) == 0 ? "http://shop" : "";
            var target = $"{origin}/route/7/see/{string.Concat(random.GetItems(pieces, random.Next(1, 9)))}";
            var (direct, forwarded) = (
                await AskAsync(twins.Owner, target),
                await AskAsync(twins.Entry, target)
            );

            // Only a whole URL can decode to a path with dot segments, which no target expresses.
            var isRefused = origin != "" && DotSegment().IsMatch(direct) && forwarded == "400 ";
            Assert.True(isRefused || direct == forwarded, $"{target}\n{direct}\n{forwarded}");
        }

        static async Task<string> AskAsync(Shard shard, string target)
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, new Uri(shard.Url).Port, Deadline.Token);
            await client
                .GetStream()
                .WriteAsync(
                    Encoding.ASCII.GetBytes($"GET {target} HTTP/1.0\r\nHost: shop\r\n\r\n"),
                    Deadline.Token
                );
            var response = await new StreamReader(client.GetStream()).ReadToEndAsync(Deadline.Token);
            return $"{response[9..12]} {response.Split("\r\n\r\n")[1].Replace("HTTP/1.0", "HTTP/1.1")}";
        }
    }

    private async Task CompareAsync(HttpClient client, string protocol, string group, Case one)
    {
        var direct = await AnswerAsync(twins.Owner);
        Assert.True(
            direct.Contains(one.Expected, StringComparison.Ordinal),
            $"{one.Line}: {direct[..Math.Min(direct.Length, 500)]}"
        );
        Assert.Equal($"{one.Line}: {direct}", $"{one.Line}: {await AnswerAsync(twins.Entry)}");

        async Task<string> AnswerAsync(Shard shard)
        {
            using var request = RequestOf(shard, protocol, group, one);
            using var response = await client
                .SendAsync(request, Deadline.Token)
                .Within($"{one.Line} is answered");
            var body = Encoding.Latin1.GetString(await response.Content.ReadAsByteArrayAsync(Deadline.Token));
            var fits = response.Headers.TryGetValues("X-Nonce", out var nonces) && nonces.Single() == body;
            return $"{HeadOf(response)}\n{(fits ? "the nonce" : body)}\n{TextOf(response.TrailingHeaders)}";
        }
    }

    private static HttpRequestMessage RequestOf(Shard shard, string protocol, string group, Case one)
    {
        var words = one.Line.Split(' ');
        var request = new HttpRequestMessage(
            new(words[0]),
            TwinApplication.UrlOf(shard, protocol) + group + words[1]
        )
        {
            Version = VersionOf(protocol),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = one.Content?.Invoke(),
            Headers = { Host = "shop.example" },
        };
        Array.ForEach(one.Headers, header =>
            request.Headers.Add(header.Split(": ")[0], header.Split(": ")[1])
        );
        return request;
    }

    private static Version VersionOf(string protocol) =>
        protocol.EndsWith('2') ? HttpVersion.Version20 : HttpVersion.Version11;

    private static string HeadOf(HttpResponseMessage response) =>
        $"{(int)response.StatusCode} {response.ReasonPhrase} {TextOf(response.Headers)} {TextOf(response.Content.Headers)}";

    /// <summary>The values that differ between any two requests are left out, and so is what belongs to the connection.</summary>
    private static string TextOf(HttpHeaders headers) =>
        string.Join(
            ' ',
            from header in headers.NonValidated
            where header.Key is not ("Date" or "Age" or "Connection")
            orderby header.Key
            select $"{header.Key}: {(header.Key.Equals("X-Nonce", StringComparison.OrdinalIgnoreCase) ? header.Value.Count : SessionId().Replace($"{header.Value}", ""))}"
        );

    private static ByteArrayContent Bytes(int length) =>
        new([.. Enumerable.Range(0, length).Select(index => (byte)(index % 251))]);

    private static FormUrlEncodedContent Form(string name) =>
        new([new("_method", "DELETE"), new("name", name)]);

    private static MultipartFormDataContent Upload() =>
        new("limit")
        {
            { new StringContent("DELETE"), "_method" },
            { new StringContent("tea"), "name" },
            { Bytes(200_000), "file", "a.bin" },
        };

    private static ByteArrayContent Compressed()
    {
        var packed = new MemoryStream();

        using (var gzip = new GZipStream(packed, CompressionMode.Compress))
        {
            gzip.Write(new byte[50_000]);
        }

        return new(packed.ToArray()) { Headers = { ContentEncoding = { "gzip" } } };
    }

    [GeneratedRegex(@"(?<=Session=)[^;]+")]
    private static partial Regex SessionId();

    [GeneratedRegex(@"/\.\.?[/ ]")]
    private static partial Regex DotSegment();

    private sealed record Case(
        string Line,
        string Expected,
        Func<HttpContent>? Content = null,
        params string[] Headers
    );
}
