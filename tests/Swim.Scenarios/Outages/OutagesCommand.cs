using Swim.Benchmarks;

namespace Swim.Scenarios.Outages;

/// <summary>The scenario <c>outages</c>.</summary>
internal static class OutagesCommand
{
    private const string Usage = """
        usage: Swim.Scenarios outages [--json] [lost] [starved] [pair]
               Swim.Scenarios outages [--json] idle N

        Runs one application with a cache, a job and a hub on Redis, on Swim, and on Swim with a witness, side by side through a fault.
        It needs Linux, root, iproute2, nftables, Redis and PostgreSQL. No packet leaves its own network namespace.

          lost      one of three machines is lost
          starved   the thread pool of one of three instances starves
          pair      of two machines, the one that runs the job is lost
          idle N    no fault: what each of N members with all features costs, from 2 to 200
        """;

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is ["--help" or "-h"])
        {
            Console.WriteLine(Usage);
            return 0;
        }

        var report = new Report(arguments.Contains("--json"));
        var measure = Parse([.. arguments.Where(word => word != "--json")], report)
            ?? throw new CannotRunException(Usage);

        return await Sandbox.RunAsync(
            async () =>
            {
                await Tool.RunAsync(["ip", "link", "set", "lo", "up"]);
                await measure();
                return 0;
            },
            measuresCost: arguments.Contains("idle")
        );
    }

    private static Func<Task>? Parse(string[] words, Report report) =>
        words switch
        {
            ["idle", var text] when int.TryParse(text, out var count) && count is >= 2 and <= 200 => () =>
                IdleMembers.MeasureAsync(count, report),
            [] => () => Comparison.RunAsync(Enum.GetValues<Outage>(), report),
            _ when words.All(word =>
                    Enum.GetNames<Outage>().Contains(word, StringComparer.OrdinalIgnoreCase)
                ) => () =>
                Comparison.RunAsync(
                    Array.ConvertAll(words, word => Enum.Parse<Outage>(word, ignoreCase: true)),
                    report
                ),
            _ => null,
        };
}
