using System.Net.WebSockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Benchmarks.Forwarding;

/// <summary>The role of one process in the forwarding benchmark.</summary>
/// <param name="Key">The key of the cluster.</param>
/// <param name="Seed">The member to join; null for the owner of all keys.</param>
/// <param name="ProxyTo">If it is given, the process is no member, but YARP alone with this destination.</param>
internal sealed record ServerSetup(string Key, string? Seed = null, string? ProxyTo = null);

/// <summary>One process of the forwarding benchmark. Its only command asks for its member's address and token, once keys have an owner.</summary>
internal static class WebServer
{
    private const string WeightTag = "weight";

    private static readonly string Page = new('x', 1000);

    public static async Task<int> RunAsync()
    {
        if (CommandLoop.ReadSetup<ServerSetup>() is not { } setup)
        {
            return 0;
        }

        var builder = WebApplication.CreateSlimBuilder(["--Urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using var app = setup.ProxyTo is null
            ? BuildInstance(builder, setup)
            : BuildProxy(builder, setup.ProxyTo);
        await app.StartAsync();
        await CommandLoop.RunAsync<bool>(app.Urls.First(), _ => DescribeAsync(app.Services));
        await app.StopAsync();
        return 0;
    }

    private static WebApplication BuildProxy(WebApplicationBuilder builder, string destination)
    {
        builder.Services.AddHttpForwarder();
        var app = builder.Build();
        app.MapForwarder("/{**all}", destination);
        return app;
    }

    private static WebApplication BuildInstance(WebApplicationBuilder builder, ServerSetup setup)
    {
        builder.Configuration["Swim:Bind"] = "127.0.0.1:0";
        builder.Configuration["Swim:Keys"] = setup.Key;
        builder.Configuration["Swim:Seeds"] = setup.Seed;
        builder.Configuration["Swim:AcknowledgedChecks"] = "no-key,no-seeds";
        builder.Configuration[$"Swim:Tags:{WeightTag}"] = setup.Seed is null ? "1" : "0";
        builder
            .Services.AddSwim()
            .AddOwnership(options => options.WeightTag = WeightTag)
            .AddOwnerForwarding()
            .AddInstanceAffinity();

        var app = builder.Build();
        app.UseWebSockets();
        app.Map("/keyed/{id}", AnswerAsync).ForwardToOwner("id");
        app.Map("/plain", AnswerAsync);
        return app;
    }

    private static async Task<object> DescribeAsync(IServiceProvider services)
    {
        var cluster = services.GetRequiredService<ISwimCluster>();
        await services
            .GetRequiredService<IOwnership>()
            .WatchAsync()
            .FirstAsync(change => change.After.Members.Count > 0);
        return new[]
        {
            $"{cluster.Identity.EndPoint}",
            cluster.GetMetadata(cluster.Identity).Tags["swim:affinity"],
        };
    }

    private static async Task AnswerAsync(HttpContext context)
    {
        if (!context.WebSockets.IsWebSocketRequest)
        {
            await context.Response.WriteAsync(Page);
            return;
        }

        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        var buffer = new byte[Page.Length];

        while (
            await socket.ReceiveAsync(buffer.AsMemory(), default)
                is { MessageType: WebSocketMessageType.Binary } part
        )
        {
            await socket.SendAsync(
                buffer.AsMemory(0, part.Count),
                part.MessageType,
                part.EndOfMessage,
                default
            );
        }

        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, default);
    }
}
