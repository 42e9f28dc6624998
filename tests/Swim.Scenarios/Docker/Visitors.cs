using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Swim.Scenarios.Kubernetes;

namespace Swim.Scenarios.Docker;

/// <summary>People who use the shop through nginx, from the addresses that the script <c>engine</c> provides.</summary>
internal static class Visitors
{
    private const int Chats = 500;
    private const int LoginLimit = 5;

    private static readonly Uri Shop = new("http://192.0.2.1:8080");

    /// <exception cref="StepFailedException">The shop has treated a visitor wrongly.</exception>
    public static async Task CheckAsync(Customer customer)
    {
        await CheckDashboardAsync(customer);
        await CheckLoginLimitsAsync();
        await CheckChatsAsync(customer);
    }

    private static async Task CheckDashboardAsync(Customer customer)
    {
        // nginx and ASP.NET Core normalize the last path differently.
        foreach (
            var path in (string[])["/swim/members", "/SWIM/keys", "/%73wim/members", "/swim//../members"]
        )
        {
            var status = await SendAsync(10, HttpMethod.Get, path, ("Cookie", customer.Cookies));
            Require(status == HttpStatusCode.Forbidden, $"A visitor who asked for {path} got {status}.");
        }

        // The proxy must not keep an operator out.
        await customer.ReadDashboardAsync(Shop, "members");
    }

    private static async Task CheckLoginLimitsAsync()
    {
        // The attempts can fall into two windows, and an owner that answers late allows a further limit.
        var isRefused = false;

        for (var attempt = 0; attempt <= 4 * LoginLimit && !isRefused; attempt++)
        {
            isRefused = await IsLoginRefusedAsync(20, claimedAddress: $"198.51.100.{attempt}");
        }

        Require(isRefused, "A visitor has escaped the limit on logins by claiming other addresses.");

        for (var visitor = 21; visitor <= 21 + (2 * LoginLimit); visitor++)
        {
            Require(
                !await IsLoginRefusedAsync(visitor, claimedAddress: AddressOf(20)),
                $"The first login from {AddressOf(visitor)} was refused."
            );
        }
    }

    /// <summary>The limit counts a login before the page checks its form, so the request needs no form.</summary>
    private static async Task<bool> IsLoginRefusedAsync(int visitor, string claimedAddress) =>
        await SendAsync(
            visitor,
            HttpMethod.Post,
            "/?handler=LogIn",
            ("X-Forwarded-For", claimedAddress)
        ) switch
        {
            HttpStatusCode.TooManyRequests => true,
            HttpStatusCode.BadRequest => false,
            var status => throw new StepFailedException($"A login was answered with {status}."),
        };

    private static async Task CheckChatsAsync(Customer customer)
    {
        List<HubConnection> chats = [];
        var heard = 0;

        try
        {
            while (chats.Count < Chats)
            {
                chats.Add(CreateChat(customer));
                chats[^1].On<string, string, string>("Said", (_, _, _) => Interlocked.Increment(ref heard));
                await chats[^1].StartAsync().WaitAsync(Tool.Deadline);
            }

            await customer.ReadAsync(Shop);
            await chats[0].InvokeAsync("Say", "Hello").WaitAsync(Tool.Deadline);
            await Clock.UntilAsync(
                () => Volatile.Read(ref heard) == Chats,
                $"all {Chats} chats get a message"
            );
        }
        catch (Exception error)
            when (error
                    is HttpRequestException
                        or AggregateException
                        or WebSocketException
                        or TimeoutException
            )
        {
            throw new StepFailedException($"The shop failed with {chats.Count} chats: {error.Message}");
        }
        finally
        {
            await Task.WhenAll(chats.Select(chat => chat.DisposeAsync().AsTask())).WaitAsync(Tool.Deadline);
        }
    }

    private static HubConnection CreateChat(Customer customer) =>
        new HubConnectionBuilder()
            .WithUrl(new Uri(Shop, "/chat"), HttpTransportType.WebSockets, options =>
                options.Headers["Cookie"] = customer.Cookies
            )
            .Build();

    /// <summary>Sends a request from the address of a visitor, with its path exactly as written.</summary>
    private static async Task<HttpStatusCode> SendAsync(
        int visitor,
        HttpMethod method,
        string path,
        (string Name, string Value) header
    )
    {
        using var connection = new TcpClient(new IPEndPoint(IPAddress.Parse(AddressOf(visitor)), 0));
        await connection.ConnectAsync(Shop.Host, Shop.Port).WaitAsync(Tool.Deadline);
        using var client = new HttpClient(
            new SocketsHttpHandler
            {
                UseProxy = false,
                ConnectCallback = (_, _) => new(connection.GetStream()),
            }
        );
        var address = new Uri(
            $"http://{Shop.Authority}{path}",
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }
        );
        using var request = new HttpRequestMessage(method, address)
        {
            Headers = { { header.Name, header.Value } },
        };
        using var response = await client.SendAsync(request);
        return response.StatusCode;
    }

    private static string AddressOf(int visitor) => $"192.0.2.{visitor}";

    private static void Require(bool holds, string failure)
    {
        if (!holds)
        {
            throw new StepFailedException(failure);
        }
    }
}
