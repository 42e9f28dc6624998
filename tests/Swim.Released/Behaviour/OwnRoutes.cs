using Swim.AspNetCore;
using Swim.Host;

namespace Swim.Released.Behaviour;

/// <summary>An application has routes of its own below the path of its dashboard, at paths that a later dashboard has too.</summary>
internal static class OwnRoutes
{
    public const string Answer = "the own routes answer";
    public const string Fail = "the own routes fail";

    private static readonly (string Method, string Path)[] Routes =
    [
        ("POST", "/cluster/tags"),
        ("POST", "/cluster/join"),
        ("POST", "/cluster/remove"),
        ("GET", "/cluster/pages"),
        ("GET", "/cluster/pages/news"),
    ];

    public static async Task<string> AskAsync(CancellationToken stop)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSwim(options =>
        {
            options.Bind = "127.0.0.1:0";
            options.ClusterName = Guid.NewGuid().ToString();
        });
        await using var app = builder.Build();
        app.MapSwim("/cluster");

        foreach (var (method, path) in Routes)
        {
            app.MapMethods(path, [method], () => Answer);
        }

        await app.StartAsync(stop);
        using var client = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };

        foreach (var (method, path) in Routes)
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), path);
            using var response = await client.SendAsync(request, stop);

            if (await response.Content.ReadAsStringAsync(stop) != Answer)
            {
                return Fail;
            }
        }

        return Answer;
    }
}
