using Swim.Host;
using Swim.TestKit;

namespace Swim.Benchmarks.Limits;

/// <param name="Limit">The permits of the one key in a window.</param>
internal sealed record LimitsOptions(int[] Members, string[] Works, int Rounds, int Limit);

/// <summary>
/// Measures a fixed window in separate processes, with Swim's encrypted channels and with RedisRateLimiting. The systems take turns in short
/// rounds, so that a slow phase of the machine affects both alike. One request at a time gives the delay, and many at all members give the rate.
/// </summary>
internal sealed class LimitsMode() : ProcessGroup<LimitRound>(Name, "the rate limiters")
{
    public const string Name = "limits";

    private const int ManyKeys = 100_000;
    private const int LimitOfMany = 1_000;
    private const int Workers = 32;
    private const int WarmUpRounds = 3;

    public static readonly string[] Works = ["one-key", "many-keys"];

    private static readonly string[] Systems = ["swim", "redis"];

    public static async Task<int> RunAsync(bool isMember, LimitsOptions options, bool isJson)
    {
        if (isMember)
        {
            return await LimitMember.RunAsync();
        }

        if (!RedisServer.IsInstalled)
        {
            await Console.Error.WriteLineAsync(RedisServer.Missing);
            return 2;
        }

        using var redis = await RedisServer.StartAsync();
        var report = new Report(isJson);

        foreach (var members in options.Members)
        {
            await using var mode = new LimitsMode();
            await mode.StartAsync(members, redis.Address);

            foreach (var work in options.Works)
            {
                var round =
                    work == Works[0]
                        ? new LimitRound("", "", Keys: 1, options.Limit)
                        : new LimitRound("", "", ManyKeys, LimitOfMany);
                await mode.MeasureAsync(work, round, options.Rounds, report);
            }
        }

        return 0;
    }

    private async Task StartAsync(int members, string redis)
    {
        var setup = new LimitSetup(SwimKey.Create().Reveal(), redis, members, Seed: null);
        var seed = await StartMemberAsync(setup);

        for (var count = 1; count < members; count++)
        {
            await StartMemberAsync(setup with { Seed = seed });
        }
    }

    private async Task MeasureAsync(string work, LimitRound template, int rounds, Report report)
    {
        var members = Members.Count;
        var delays = Systems.ToDictionary(system => system, _ => new List<double>());
        var rates = Systems.ToDictionary(system => system, _ => new List<LimitResult>());

        for (var number = -WarmUpRounds; number < rounds; number++)
        {
            await Console.Error.WriteLineAsync(
                $"{members} members, {work}: round {number + WarmUpRounds + 1} of {WarmUpRounds + rounds}"
            );

            foreach (var system in Systems)
            {
                var round = template with { System = system, Prefix = $"{Guid.NewGuid()}" };
                var single = await MeasureDelaysAsync(round with { Prefix = $"{Guid.NewGuid()}" });
                var many = await AskAllAsync<LimitResult>(
                    Enumerable.Range(0, members),
                    round with
                    {
                        Workers = Workers,
                        Seconds = 2,
                    }
                );

                if (number >= 0)
                {
                    delays[system].AddRange(single);
                    rates[system].Add(LimitResult.Sum(many));
                }
            }
        }

        foreach (var system in Systems)
        {
            double[] measured = [.. delays[system]];
            var mostGranted = rates[system].MaxBy(rate => rate.Granted)!;
            report.Add(
                new
                {
                    system,
                    work,
                    members,
                    medianMs = Report.Quantile(measured, 0.5),
                    p99Ms = Report.Quantile(measured, 0.99),
                    perSecond = (int)
                        Report.Quantile(
                            [.. rates[system].Select(rate => rate.Decisions / rate.Seconds)],
                            0.5
                        )!,
                    granted = mostGranted.Granted,
                    byLocalQuota = mostGranted.ByLocalQuota,
                    limit = (long)template.Keys * template.Limit,
                }
            );
        }
    }

    /// <summary>Each member in turn makes the same number of requests, so the owner of a key does not outweigh the others.</summary>
    private async Task<List<double>> MeasureDelaysAsync(LimitRound round)
    {
        List<double> delays = [];

        for (var member = 0; member < Members.Count; member++)
        {
            delays.AddRange((await AskAsync<LimitResult>(member, round)).Delays);
        }

        return delays;
    }
}
