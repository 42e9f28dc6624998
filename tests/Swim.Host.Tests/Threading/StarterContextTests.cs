using System.Globalization;
using System.Text;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host.Tests;

/// <summary>The first request of an application may start a member. What the member does later must not see that request's user, trace or transaction.</summary>
public sealed class StarterContextTests : NodeTests
{
    private readonly AsyncLocal<string> _user = new();

    [Fact]
    public async Task The_handler_of_a_query_sees_only_the_culture_of_the_start()
    {
        var handlers = new Dictionary<string, QueryHandler>
        {
            ["user"] = (_, _) => new(Encoding.UTF8.GetBytes($"{_user.Value ?? "none"} {1.5}")),
        };
        SetStartersContext();
        var node = Cluster.Start(TestCluster.Options with { QueryHandlers = handlers });

        var answer = await node.QueryAsync("user", "", cancellationToken: Deadline.Token)
            .FirstAsync(Deadline.Token);

        Assert.Equal("none 1,5", answer.Text);
    }

    [Fact]
    public async Task A_registered_handler_of_messages_sees_only_the_culture_of_the_start()
    {
        var seen = new TaskCompletionSource<string>();
        var host = new TestHost();
        host.AddMember()
            .AddMessageHandler("user", (_, _, _) =>
            {
                seen.TrySetResult($"{_user.Value ?? "none"} {1.5}");
                return default;
            });
        SetStartersContext();
        await using var started = await host.StartedAsync();

        await host
            .Services.GetRequiredService<ISwimMessenger>()
            .SendAsync(host.Cluster.Identity, "user", "", Deadline.Token);

        Assert.Equal("none 1,5", await seen.Task.Within("the message is handled"));
    }

    [Fact]
    public async Task The_watcher_of_a_file_does_not_see_the_context_of_its_creator()
    {
        using var folder = new Folder();
        var path = folder["seeds"];
        var seen = new TaskCompletionSource<string?>();
        _user.Value = "starter";
        using var watched = new WatchedFile(path, () => seen.TrySetResult(_user.Value));

        File.WriteAllText(path, "127.0.0.1");

        Assert.Null(await seen.Task.Within("the change is seen"));
    }

    private void SetStartersContext()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = culture;
        _user.Value = "starter";
    }
}
