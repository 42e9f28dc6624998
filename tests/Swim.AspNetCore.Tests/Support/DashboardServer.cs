using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.AspNetCore.Tests.Support;

/// <summary>An application in Development, on a free port of the loopback address, that serves the dashboard of a member.</summary>
internal sealed class DashboardServer : IAsyncDisposable
{
    private readonly WebApplication _app;

    private DashboardServer(WebApplication app, string path)
    {
        _app = app;
        Page = new Uri(new Uri(app.Urls.Single()), path);
        Client = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = Page };
    }

    /// <summary>Where the page is, with a slash at the end.</summary>
    public Uri Page { get; }

    /// <summary>What can be read with GET, as patterns below the page.</summary>
    public IEnumerable<string> Readable =>
        ((IEndpointRouteBuilder)_app)
            .DataSources.SelectMany(source => source.Endpoints)
            .OfType<RouteEndpoint>()
            .Where(endpoint =>
                endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains(HttpMethods.Get)
                == true
            )
            .Select(endpoint => endpoint.RoutePattern.RawText!)
            .Where(pattern => pattern.StartsWith(Page.AbsolutePath, StringComparison.Ordinal))
            .Select(pattern => pattern[Page.AbsolutePath.Length..]);

    /// <summary>Asks below the page, and follows no redirection.</summary>
    public HttpClient Client { get; }

    public static async Task<DashboardServer> StartAsync(
        ISwimCluster cluster,
        SwimDashboardOptions? options = null,
        string pattern = "/swim",
        TimeProvider? clock = null
    )
    {
        var host = new TestWebHost(new WebApplicationOptions { EnvironmentName = "Development" });
        host.Builder.Services.AddSingleton(cluster);

        if (clock is not null)
        {
            host.Builder.Services.AddSingleton(clock);
        }

        var app = host.App;
        app.MapSwim(pattern, options);
        await app.StartAsync(Deadline.Token);
        return new DashboardServer(app, pattern.TrimEnd('/') + "/");
    }

    /// <summary>What GET answers, as JSON.</summary>
    public Task<JsonElement> GetAsync(string path) =>
        Client.GetFromJsonAsync<JsonElement>(path, Deadline.Token).Within($"GET {path} answers");

    /// <summary>Asks to leave, with these headers.</summary>
    public Task<Reply> LeaveAsync(params (string, string)[] headers) =>
        SendAsync(HttpMethod.Post, "leave", null, headers);

    /// <summary>Posts as the page does.</summary>
    public Task<Reply> PostAsync(string path, string text = "") =>
        SendAsync(HttpMethod.Post, path, text, ("X-Swim-Control", "1"));

    public async Task<Reply> SendAsync(
        HttpMethod method,
        string path,
        string? text = null,
        params (string Name, string Value)[] headers
    )
    {
        using var request = new HttpRequestMessage(method, path)
        {
            Content = text is null ? null : new StringContent(text),
        };
        Array.ForEach(headers, header => request.Headers.TryAddWithoutValidation(header.Name, header.Value));
        using var response = await Client
            .SendAsync(request, Deadline.Token)
            .Within($"{method} {path} answers");
        return new(response, await response.Content.ReadAsStringAsync(Deadline.Token));
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _app.DisposeAsync();
    }
}
