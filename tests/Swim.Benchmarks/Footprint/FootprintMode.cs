using Swim.TestKit;

namespace Swim.Benchmarks.Footprint;

/// <summary>What Swim adds to one web application: its start, its first request, its first minute, and what it needs when it is idle.</summary>
internal static class FootprintMode
{
    private const int FirstRequests = 7;

    private static readonly string[] Variants = ["none", "redis", "hangfire", "membership", "all"];

    private static double?[] Cores => OperatingSystem.IsLinux() ? [null, 1, 0.5, 0.25] : [null];

    /// <param name="folder">Another build of the application, to compare with all features; null to compare the variants.</param>
    /// <param name="starts">How often each variant starts with each share of a core; null for the table of idle instances.</param>
    /// <param name="isJson">Whether the rows are JSON.</param>
    public static async Task<int> RunAsync(string? folder, int? starts, bool isJson)
    {
        var built = Path.GetDirectoryName(
            BuiltProgram.PathOf($"tests/{FootprintProgram.Name}", FootprintProgram.Name)
        )!;
        using var profiles = new Folder();

        try
        {
            using var redis = RedisServer.IsInstalled
                ? await RedisServer.StartAsync()
                : throw new BenchmarkException(RedisServer.Missing);
            FootprintProgram[] programs = folder is null
                ? Array.ConvertAll(Variants, variant => Create(variant, built, variant))
                : [Create("default", built, "all"), Create("app", folder, "all")];
            var report = new Report(isJson);
            await (
                starts is { } count
                    ? MeasureStartsAsync(programs, count, report)
                    : MeasureIdleAsync(programs, report)
            );
            return 0;

            FootprintProgram Create(string label, string build, string variant) =>
                new(label, build, variant, redis.Address, profiles[label]);
        }
        catch (BenchmarkException error)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return 1;
        }
    }

    /// <summary>The programs take turns, so that a machine whose speed changes slows them alike.</summary>
    private static async Task MeasureStartsAsync(FootprintProgram[] programs, int count, Report report)
    {
        var clusters = Array.ConvertAll(programs, program => new MeasuredStarts(program));

        try
        {
            foreach (var cluster in clusters)
            {
                await cluster.StartOthersAsync();
            }

            foreach (var cores in Cores)
            {
                foreach (var cluster in Enumerable.Repeat(clusters, count).SelectMany(turn => turn))
                {
                    await cluster.MeasureAsync(cores);
                }

                Array.ForEach(clusters, cluster => report.Add(cluster.ToRow(cores)));
            }
        }
        finally
        {
            await Task.WhenAll(clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
        }
    }

    private static async Task MeasureIdleAsync(FootprintProgram[] programs, Report report)
    {
        var applications = Array.ConvertAll(programs, program => new MeasuredApplication(program));

        try
        {
            await StartInTurnsAsync(applications, 1, MeasuredApplication.Instances);
            await Console.Error.WriteLineAsync("waiting until each instance has run for a minute");
            await Task.WhenAll(applications.Select(application => application.AwaitFirstMinutesAsync()));
            await Console.Error.WriteLineAsync(
                $"measuring idle instances for {IdleUsage.Duration.TotalSeconds} s"
            );
            await Task.WhenAll(applications.Select(application => application.MeasureIdleAsync()));

            // The further starts come last, because each replaces an instance, and the others are not idle meanwhile.
            await StartInTurnsAsync(applications, MeasuredApplication.Instances + 1, FirstRequests);
            Array.ForEach(await Task.WhenAll(applications.Select(one => one.ToRowAsync())), report.Add);
        }
        finally
        {
            await Task.WhenAll(applications.Select(application => application.DisposeAsync().AsTask()));
        }
    }

    /// <summary>The variants take turns, so that a machine whose speed changes slows them alike.</summary>
    private static async Task StartInTurnsAsync(MeasuredApplication[] applications, int first, int last)
    {
        for (var start = first; start <= last; start++)
        {
            await Console.Error.WriteLineAsync($"start {start} of {FirstRequests} of each variant");

            foreach (var application in applications)
            {
                await application.StartInstanceAsync();
            }
        }
    }
}
