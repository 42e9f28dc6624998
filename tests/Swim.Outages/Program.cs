using Swim.Benchmarks;
using Swim.Outages;

const string Usage = """
    usage: Swim.Outages [--json] [lost] [starved] [pair]
           Swim.Outages [--json] idle N

    Runs one application with a cache, a job and a hub on Redis, on Swim, and on Swim with a witness, side by side through a fault.
    It needs Linux, root, iproute2, nftables, Redis and PostgreSQL. No packet leaves its own network namespace.

      lost      one of three machines is lost
      starved   the thread pool of one of three instances starves
      pair      of two machines, the one that runs the job is lost
      idle N    no fault: what each of N members with all features costs, from 2 to 200
    """;

if (args is [Application.Command, .. var settings])
{
    await Application.RunAsync(settings);
    return 0;
}

try
{
    var isInside = args is [Sandbox.Command, ..];
    string[] words = [.. args.Skip(isInside ? 1 : 0).Where(word => word != "--json")];
    var report = new Report(args.Contains("--json"));

    if (Parse(words, report) is not { } run)
    {
        Console.Error.WriteLine(Usage);
        return words is ["--help" or "-h"] ? 0 : 2;
    }

    if (!isInside)
    {
        return await Sandbox.RunAsync(args);
    }

    Sandbox.Enter();
    await Tool.RunAsync(["ip", "link", "set", "lo", "up"]);
    await run();
    return 0;
}
catch (CannotRunException error)
{
    Console.Error.WriteLine(error.Message);
    return 2;
}

static Func<Task>? Parse(string[] words, Report report) =>
    words switch
    {
        ["idle", var text] when int.TryParse(text, out var count) && count is >= 2 and <= 200 => () =>
            IdleMembers.MeasureAsync(count, report),
        [] => () => Comparison.RunAsync(Enum.GetValues<Outage>(), report),
        _ when words.All(word => Enum.GetNames<Outage>().Contains(word, StringComparer.OrdinalIgnoreCase)) =>
            () =>
                Comparison.RunAsync(
                    Array.ConvertAll(words, word => Enum.Parse<Outage>(word, ignoreCase: true)),
                    report
                ),
        _ => null,
    };
