using System.Security.Claims;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.Mixed;

/// <content>Messages, a job whose lease moves, a keyed cache, logins, SignalR and forwarding.</content>
internal sealed partial class ShopService
{
    private static int _exportFailures;

    private ISwimMessenger Messenger => Get<ISwimMessenger>();

    private void AddMessagesAndWeb(ISwimBuilder swim)
    {
        AddMessages(swim);
        AddExport(swim);

        swim.Configure(options => options.InstanceOf = "shop").AddOwnerForwarding();
        Answer("owner", words => NameOf(Get<IOwnership>().OwnerOf(words[0])));

        swim.AddKeyedClusterCache("rates", KeepEntries);
        _commands["rates"] = async words =>
            await PriceService.AnswerAsync(
                _app.Services.GetRequiredKeyedService<HybridCache>("rates"),
                words
            );

        swim.Services.AddSignalR().AddSwim();
        swim.Services.AddDataProtection().PersistKeysToSwim();
        swim.Services.AddAuthentication().AddCookie();
        Answer("new-key", _ =>
            Get<IKeyManager>().CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90)).KeyId
        );
        Do("revoke", words =>
        {
            Get<IKeyManager>().RevokeKey(Guid.Parse(words[0]));
            return ValueTask.CompletedTask;
        });
    }

    private void MapWeb(WebApplication app)
    {
        app.MapHub<Chat>("/chat");
        app.MapGet("/login/{user}", (string user) => Results.SignIn(PrincipalOf(user)));
        app.MapGet("/me", (ClaimsPrincipal user) => user.Identity?.Name ?? "anonymous");
        app.MapGet("/port", (HttpRequest request) => request.HttpContext.Connection.RemotePort);
        app.MapPost("/carts/{id}", AddToCartAsync).ForwardToOwner("id");
    }

    private static ClaimsPrincipal PrincipalOf(string user) =>
        new(
            new ClaimsIdentity([new(ClaimTypes.Name, user), new(ClaimTypes.NameIdentifier, user)], "Cookies")
        );

    private async Task<string> AddToCartAsync(HttpRequest request, ClaimsPrincipal user)
    {
        using var body = new StreamReader(request.Body);
        var client = $"{user.Identity?.Name} from port {request.HttpContext.Connection.RemotePort}";
        return $"{Name} adds {await body.ReadToEndAsync()} for {client} at {request.Host}";
    }

    private void AddMessages(ISwimBuilder swim)
    {
        swim.AddMessageHandler("news", TakeNewsAsync);
        Answer("receivers", _ => Messenger.GetReceivers("news").Select(member => NameOf(member)));
        Do("broadcast", words => Messenger.PublishAsync("news", words[0]));
        Do("send", words => Messenger.SendAsync(MessageTarget.Named(words[0]), "news", words[1]));
        _commands["call"] = async words => await CallAsync(words[0], words[1]);
    }

    private ValueTask TakeNewsAsync(IServiceProvider services, SwimMessage message, CancellationToken stop)
    {
        if (message.Kind == SwimMessageKind.Call)
        {
            message.Reply($"{Name} answers {message.Text}");
        }
        else
        {
            Print(new { heard = $"{message.Text} from {NameOf(message.Sender)}" });
        }

        return ValueTask.CompletedTask;
    }

    private async Task<string> CallAsync(string member, string text)
    {
        try
        {
            return await Messenger.CallAsync(
                MessageTarget.Named(member),
                "news",
                text,
                TimeSpan.FromSeconds(25)
            );
        }
        catch (SwimMessageException exception)
        {
            return $"{exception.Error}";
        }
    }

    /// <summary>The job is due every second, and one failure moves its lease to another member.</summary>
    private void AddExport(ISwimBuilder swim)
    {
        swim.AddClusterJob<Export>(options =>
        {
            ConfigureJob(options, nameof(Export));
            options.Schedule = "1s";
            options.HandOverAfterFailures = 1;
        });

        Answer("fail-export", _ => Interlocked.Exchange(ref _exportFailures, 1));
        Answer("exporter", _ =>
            ClusterJob.RecentRunsOf(Cluster, nameof(Export)).MaxBy(run => run.StartedAt)?.MemberName
        );
        _commands["export"] = async _ =>
        {
            var record = await ClusterJob.RunNowAsync(Cluster, nameof(Export));
            return new
            {
                Holder = record.MemberName,
                Number = record.Run.HolderNumber,
                Outcome = $"{record.Outcome}",
            };
        };
    }

    private string? NameOf(NodeIdentity? member) =>
        member is { } known ? Cluster.GetMetadata(known).Name : null;

    private sealed class Export(JobRun run) : IClusterJob
    {
        public async Task RunAsync(CancellationToken cancellationToken)
        {
            await Run.NoteAsync(nameof(Export), () => Task.Delay(100, CancellationToken.None));

            if (!run.IsRequested && Interlocked.Exchange(ref _exportFailures, 0) > 0)
            {
                throw new IOException("The test asked for a failure.");
            }
        }
    }

    private sealed class Chat : Hub
    {
        public Task Join(string connection, string group) => Groups.AddToGroupAsync(connection, group);

        public Task SayToAll(string text) => Clients.All.SendAsync("said", text);

        public Task SayToGroup(string group, string text) => Clients.Group(group).SendAsync("said", text);

        public Task SayToUser(string user, string text) => Clients.User(user).SendAsync("said", text);

        public Task SayToClient(string connection, string text) =>
            Clients.Client(connection).SendAsync("said", text);

        public Task<string> Ask(string connection) =>
            Clients.Client(connection).InvokeAsync<string>("who", Context.ConnectionAborted);
    }
}
