using System.Collections.Immutable;
using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy.Forwarder;

namespace Swim.Browser.Tests.Support;

/// <summary>Instances of a Blazor Server application with affinity and without a backplane, behind a round-robin proxy.</summary>
internal sealed class BlazorSite : IAsyncDisposable
{
    private readonly string _key = SwimKey.Create().Reveal();
    private readonly IDataProtectionProvider _protection = new EphemeralDataProtectionProvider();
    private readonly HttpMessageInvoker _client = new(
        new SocketsHttpHandler { UseProxy = false, UseCookies = false }
    );
    private readonly TestWebHost _proxy = new();
    private volatile ImmutableList<TestWebHost> _instances = [];
    private volatile Task<TestWebHost>? _leaver;
    private int _negotiationsForLeaver;
    private int _turn;

    public string Url => _proxy.Url;

    public async Task StartAsync(int instances)
    {
        for (var count = 0; count < instances; count++)
        {
            await AddInstanceAsync();
        }

        _proxy.Builder.Services.AddHttpForwarder();
        _proxy.App.Run(ForwardAsync);
        await _proxy.StartedAsync();
    }

    /// <summary>
    /// Replaces the oldest instance. That instance gets the next negotiations after its member has left, which is otherwise a matter of chance.
    /// </summary>
    /// <param name="negotiations">The number of those negotiations.</param>
    /// <param name="meanwhile">Runs while the web server of the old instance still listens.</param>
    public async Task RestartAsync(int negotiations, Func<Task> meanwhile)
    {
        var left = new TaskCompletionSource<TestWebHost>();

        await using (var oldest = _instances[0])
        {
            (_leaver, _negotiationsForLeaver, _instances) = (left.Task, negotiations, _instances.RemoveAt(0));
            oldest.App.Lifetime.StopApplication();
            await oldest.Cluster.LeaveAsync(Deadline.Token);
            await Task.WhenAll(_instances.Select(other => other.Cluster.SeesAsync(_instances.Count - 1)));
            left.SetResult(oldest);
            await meanwhile();
            _leaver = null;
        }

        await AddInstanceAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _proxy.AbandonAsync();
        await Task.WhenAll(_instances.Select(instance => instance.AbandonAsync()));
        _client.Dispose();
    }

    private async Task AddInstanceAsync()
    {
        var host = new TestWebHost(WebApplication.CreateSlimBuilder());
        host.Builder.Configuration["Swim:Keys"] = _key;
        host.AddMember(_instances.LastOrDefault()?.Cluster).AddInstanceAffinity();
        host.Builder.Services.AddRazorComponents().AddInteractiveServerComponents();
        host.Builder.Services.AddSingleton(_protection);
        host.App.UseAntiforgery();
        host.App.MapGet("/blazor.js", () =>
            Results.File(Path.Combine(AppContext.BaseDirectory, "blazor.web.js"), "text/javascript")
        );
        host.App.MapRazorComponents<Document>().AddInteractiveServerRenderMode();
        await host.StartedAsync();
        await Acquaintance.WaitAsync([host.Cluster, .. _instances.Select(other => other.Cluster)]);
        _instances = _instances.Add(host);
    }

    private async Task ForwardAsync(HttpContext context)
    {
        var instances = _instances;
        var target =
            context.Request.Path == "/_blazor/negotiate"
            && _leaver is { } leaver
            && Interlocked.Decrement(ref _negotiationsForLeaver) >= 0
                ? await leaver
                : instances[Interlocked.Increment(ref _turn) % instances.Count];
        await _proxy.Services.GetRequiredService<IHttpForwarder>().SendAsync(context, target.Url, _client);
    }
}

/// <summary>The only page of <see cref="BlazorSite"/>.</summary>
[Route("/")]
public sealed class Document : ComponentBase
{
    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        builder.AddMarkupContent(0, "<!DOCTYPE html><html><head><base href='/'></head><body>");
        builder.OpenComponent<LastClick>(1);
        builder.AddComponentRenderMode(RenderMode.InteractiveServer);
        builder.CloseComponent();
        builder.AddMarkupContent(2, "<script src='blazor.js'></script></body></html>");
    }
}

/// <summary>A button that shows the <see cref="Stopwatch"/> timestamp at which its circuit last got a click.</summary>
public sealed class LastClick : ComponentBase
{
    private long _clickedAt;

    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        builder.OpenElement(0, "button");
        builder.AddAttribute(1, "id", "last-click");
        builder.AddAttribute(
            2,
            "onclick",
            EventCallback.Factory.Create(this, () => _clickedAt = Stopwatch.GetTimestamp())
        );
        builder.AddContent(3, _clickedAt);
        builder.CloseElement();
    }
}
