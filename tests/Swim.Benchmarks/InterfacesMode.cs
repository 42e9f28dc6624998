using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.AspNetCore;
using Swim.Host;

namespace Swim.Benchmarks;

/// <summary>The time of each operation through the node, the host, the dashboard's routes and the tool, in a small and a large cluster.</summary>
internal sealed class InterfacesMode(string[] tool, Report report)
{
    public const string Name = "interfaces";

    private const int Samples = 5;
    private const string Token = "the-token-of-the-benchmark-0123456789";

    private static readonly (int Members, int Keys, int Bytes)[] Sizes = [(5, 10, 20), (120, 12_000, 30_000)];
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(10);

    private static readonly string[] Routes =
    [
        "members",
        "events",
        "keys",
        "beliefs",
        "doctor",
        "pages/state",
        "pages/messages",
    ];

    private static readonly string[] Commands =
    [
        "--version",
        "members",
        "top --once",
        "why m1",
        "doctor",
        "page state",
        "query ping",
        "event deploy 2",
        "tags set load=1",
    ];

    public async Task<int> RunAsync()
    {
        foreach (var size in Sizes)
        {
            await Console.Error.WriteLineAsync($"starting {size.Members} members with {size.Keys} keys");
            await using var app = await StartServiceAsync();
            var service = app.Services.GetRequiredService<ISwimCluster>();
            List<SwimNode> nodes = [];

            try
            {
                await FillAsync(service, nodes, size.Members, size.Keys).WaitAsync(Deadline);
                var payload = new byte[size.Bytes];
                var operations = OfMember("node", nodes[0], payload)
                    .Concat(OfMember("host", service, payload))
                    .ToList();
                using var client = new HttpClient { BaseAddress = new($"{app.Urls.First()}/swim/") };
                client.DefaultRequestHeaders.Authorization = new("Bearer", Token);
                client.DefaultRequestHeaders.Add("X-Swim-Control", "1");

                foreach (
                    var operation in operations
                        .Concat(OfRoutes(client, nodes[0].LocalEndPoint, payload))
                        .Concat(OfTool(client.BaseAddress))
                )
                {
                    await TimeAsync(size.Members, operation);
                }
            }
            finally
            {
                await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
            }
        }

        return 0;
    }

    private static async Task<WebApplication> StartServiceAsync()
    {
        var builder = WebApplication.CreateSlimBuilder(
            new WebApplicationOptions { EnvironmentName = "Development" }
        );
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSwim(options =>
        {
            options.Bind = "127.0.0.1:0";
            options.Keys.Add(ClusterKey.Text);
        });
        var app = builder.Build();
        app.MapSwim("/swim", new SwimDashboardOptions { AllowControl = true, ControlToken = Token });
        await app.StartAsync();
        return app;
    }

    private static async Task FillAsync(ISwimCluster service, List<SwimNode> nodes, int members, int keys)
    {
        for (var key = 0; key < keys; key++)
        {
            await service.SetStateAsync($"key/{key}", $"value {key}");
        }

        for (var number = 1; number < members; number++)
        {
            nodes.Add(
                SwimNode.Start(
                    new()
                    {
                        BindEndPoint = new(IPAddress.Loopback, 0),
                        Seeds = [SeedAddress.Parse(service.LocalEndPoint.ToString())],
                        Keys = [SwimKey.Parse(ClusterKey.Text)],
                        Name = $"m{number}",
                    }
                )
            );
            await nodes[^1].WaitWhileJoiningAsync();
        }

        await Task.WhenAll(
            nodes.Select(node =>
                node.WatchAsync().FirstAsync(seen => seen.Snapshot.Members.Count == members - 1).AsTask()
            )
        );
    }

    private static IEnumerable<Operation> OfMember(string kind, ISwimCluster member, byte[] payload) =>
        [
            new(kind, "tags", _ => member.ChangeTagsAsync(LoadTag(), [])),
            new(kind, "set state", sample => member.SetStateAsync($"new/{sample}", payload)),
            new(kind, "watch key", _ => member.WatchSharedKeyAsync("key/7").FirstAsync().AsTask()),
            new(kind, "watch prefix", _ => member.WatchSharedPrefixAsync("key/7").FirstAsync().AsTask()),
            new(kind, "event", _ => member.PublishAsync("deploy", payload)),
            new(kind, "query", _ => member.CollectAnswersAsync("ping")),
        ];

    private static IEnumerable<Operation> OfRoutes(HttpClient client, IPEndPoint member, byte[] payload) =>
        [
            .. Routes.Select(route => new Operation("route", route, _ => client.GetByteArrayAsync(route))),
            new("route", "why", _ => client.GetByteArrayAsync($"why/{member}")),
            new("route", "tags", _ => PostAsync(client, "tags", JsonContent.Create(new { set = LoadTag() }))),
            new("route", "publish", _ =>
                PostAsync(client, "publish?name=deploy", new ByteArrayContent(payload))
            ),
            new("route", "query", _ => PostAsync(client, "query?name=ping", new ByteArrayContent([]))),
        ];

    private static Dictionary<string, string> LoadTag() => new() { ["load"] = $"{Stopwatch.GetTimestamp()}" };

    private static async Task PostAsync(HttpClient client, string route, HttpContent content)
    {
        using var response = await client.PostAsync(route, content);
        response.EnsureSuccessStatusCode();
    }

    private IEnumerable<Operation> OfTool(Uri dashboard) =>
        Commands.Select(command => new Operation("tool", command, async _ =>
        {
            var start = new ProcessStartInfo(tool[0], [.. tool[1..], .. command.Split(' ')])
            {
                RedirectStandardOutput = true,
                Environment = { ["SWIM_AGENT"] = dashboard.ToString(), ["SWIM_CONTROL_TOKEN"] = Token },
            };
            using var process = Process.Start(start)!;
            var output = await process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync();

            // The doctor exits with 1 for a cluster that is set up for development.
            if (output == "" || (process.ExitCode != 0 && command != "doctor"))
            {
                throw new BenchmarkException($"'swim {command}' has exited with {process.ExitCode}.");
            }
        }));

    private async Task TimeAsync(int members, Operation operation)
    {
        var times = new double[Samples];

        for (var sample = 0; sample < Samples; sample++)
        {
            await Task.Delay(operation.Rest);
            var began = Stopwatch.GetTimestamp();
            await operation.RunAsync(sample).WaitAsync(Deadline);
            times[sample] = Stopwatch.GetElapsedTime(began).TotalMilliseconds;
        }

        report.Add(
            new
            {
                members,
                @interface = operation.Interface,
                medianMs = Report.Quantile(times, 0.5),
                slowestMs = Report.Quantile(times, 1),
                operation = operation.Name,
            }
        );
    }

    private sealed record Operation(string Interface, string Name, Func<int, Task> RunAsync)
    {
        /// <summary>The pause before a sample. Without it, news would wait for periodic gossip (R8.8), and the doctor for its next round.</summary>
        public TimeSpan Rest => TimeSpan.FromSeconds(Name == "doctor" ? 2 : 1);
    }
}
