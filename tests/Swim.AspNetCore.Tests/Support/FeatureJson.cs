using System.Diagnostics;

namespace Swim.AspNetCore.Tests.Support;

/// <summary>Reads the pages of features, from a dashboard and through the tool.</summary>
internal static class FeatureJson
{
    /// <summary>Reads a route until its answer is as expected. The failure shows the last answer.</summary>
    public static async Task<JsonElement> UntilAsync(
        this DashboardServer server,
        string path,
        Func<JsonElement, bool> holds,
        Func<Task>? beforeEach = null
    )
    {
        var deadline = Deadline.TokenFor(Deadline.Generous);

        while (true)
        {
            await (beforeEach?.Invoke() ?? Task.CompletedTask);
            var answer = await server.GetAsync(path);

            if (holds(answer))
            {
                return answer;
            }

            Assert.False(deadline.IsCancellationRequested, $"GET {path} still answers {answer}");
            await Task.Delay(50, Deadline.Token);
        }
    }

    public static List<JsonElement> Items(this JsonElement json, string name) =>
        [.. json.GetProperty(name).EnumerateArray()];

    public static List<JsonElement> Rows(this JsonElement page, string table) =>
        [
            .. page.Items("tables")
                .Where(one => one.Text("name") == table)
                .SelectMany(one => one.Items("rows")),
        ];

    public static bool HasRow(this JsonElement page, string table, string name, string status) =>
        page.Rows(table).Exists(row => row.Text("name") == name && row.Text("status") == status);

    public static List<string?> Names(this JsonElement list) =>
        [.. list.EnumerateArray().Select(one => one.Text("name"))];

    /// <summary>Runs the tool against a dashboard, in a terminal of 80 columns.</summary>
    public static async Task<(int Code, string Output)> SwimAsync(
        this DashboardServer server,
        params string[] words
    )
    {
        var tool = BuiltProgram.PathOf("tools/Swim.Cli", "swim");
        var start = new ProcessStartInfo("dotnet", [tool, .. words, "--agent", $"{server.Page}"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["COLUMNS"] = "80" },
        };
        var ran = await Process.RunAndCaptureTextAsync(start, Deadline.Token).Within("the tool exits");
        return (ran.ExitStatus.ExitCode, ran.StandardOutput + ran.StandardError);
    }
}
