using Swim.Web.RateLimiting;

namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Instances get requests for some keys while they are replaced. Stormy days add crashes, pauses, partitions and lost packets. The windows outlast
/// the day, so that all grants of a key can be compared with its limit.
/// </summary>
internal sealed class LimitDay(int randomSeed)
{
    private const int Limit = 60;
    private const int MostInstances = 5;

    private static readonly TimeSpan Day = TimeSpan.FromHours(1);
    private static readonly LimitRule Concurrency = LimitRule.OfConcurrency(8);
    private static readonly LimitRule[] Rules =
    [
        LimitRule.OfWindow(Limit, Day, 1),
        LimitRule.OfWindow(Limit, Day, 360),
        LimitRule.OfBucket(Limit, Day, Limit),
    ];

    private readonly VirtualCluster _cluster = new(randomSeed);
    private readonly List<(VirtualLimits At, PermitRequest Request, double Deadline)> _open = [];
    private readonly List<(VirtualLimits At, PermitRequest Request)> _held = [];
    private readonly Dictionary<LimitKey, int> _granted = [];
    private List<VirtualLimits> _all = [];
    private double _changeAt;

    // Each fault can give a key one more owner, and lets each instance use its share.
    private int _faults;

    public bool IsStormy => randomSeed % 3 == 0;

    public List<string> Story { get; } = [];

    private Random Random => _cluster.Random;

    private double Now => _cluster.Seconds;

    private List<VirtualLimits> Serving =>
        _all.FindAll(one =>
            one.Process
                is {
                    IsRunning: true,
                    IsPaused: false,
                    IsStopping: false,
                    Context.View.Phase: MemberPhase.Joined
                }
        );

    public void Play()
    {
        _all = VirtualLimits.Form(_cluster, 3);

        for (var end = Now + 40; Now < end; _cluster.Run(0.004))
        {
            Check();
            Work();

            if (Now > _changeAt)
            {
                Change();
            }
        }

        _cluster.Run(Math.Max(0, _changeAt - Now) + (IsStormy ? 60 : 1));
        Check();
        CheckAfterwards();
    }

    private void Work()
    {
        if (Serving is not [_, ..] serving)
        {
            return;
        }

        var at = _cluster.Draw(serving);
        var rule = Random.Next(8) == 0 ? Concurrency : _cluster.Draw(Rules);

        // Later keys are rarer, so that some reach their limit early, and others during each change.
        var key = rule == Concurrency ? 0 : Random.Next(Random.Next(1, 40));
        _open.Add((at, at.Acquire(rule, $"{key}", permits: Random.Next(1, 3)), Now + 0.105));

        if (
            _held.Count > 0
            && Random.Next(12) == 0
            && _cluster.Draw(_held) is { At.Process.IsPaused: false } one
        )
        {
            _held.Remove(one);
            one.At.Release(one.Request);
        }
    }

    private void Check()
    {
        _held.RemoveAll(one => !one.At.Process.IsRunning);
        _open.RemoveAll(one => !one.At.Process.IsRunning);

        foreach (var (at, request, deadline) in _open)
        {
            Assert.True(
                request.Result is not null
                    || Now <= deadline
                    || _cluster.Ticks <= at.Process.PausedUntil + TimeSpan.TicksPerSecond / 8,
                $"A request at {at} still waits at {Now:0.000}."
            );

            if (request is { Result: PermitResult.Granted, Key.Rule.Kind: LimitKind.Concurrency })
            {
                _held.Add((at, request));
            }
            else if (request.Result == PermitResult.Granted)
            {
                var granted = _granted[request.Key.Key] =
                    _granted.GetValueOrDefault(request.Key.Key) + request.Permits;
                Assert.True(
                    granted <= Bound(Limit),
                    $"{granted} permits were granted at {Now:0.000}, after {_faults} faults."
                );
            }
        }

        _open.RemoveAll(one => one.Request.Result is not null);
        var held = _held.Sum(one => one.Request.Permits);
        Assert.True(held <= Bound(Concurrency.Limit), $"{held} permits are held at {Now:0.000}.");
    }

    /// <summary>The bound of R27.4.</summary>
    private int Bound(int limit) => _faults == 0 ? limit : ((_faults + 2) * limit) + MostInstances;

    /// <summary>On a calm day only the lots of instances that have stopped are lost. On any day the counts are exact again afterwards.</summary>
    private void CheckAfterwards()
    {
        _held.ForEach(one => one.At.Release(one.Request));
        _cluster.Run(IsStormy ? 11 : 0.1);
        Assert.Equal(Concurrency.Limit, Spend(Concurrency, "0"));

        foreach (var rule in Rules)
        {
            Assert.Equal(Limit, Spend(rule, "new"));

            for (var key = 0; key < 40 && !IsStormy; key += 4)
            {
                var earlier = _granted.GetValueOrDefault(VirtualLimits.KeyOf(rule, $"{key}"));
                Assert.InRange(earlier + Spend(rule, $"{key}"), Limit * 95 / 100, Limit);
            }
        }
    }

    private int Spend(LimitRule rule, string key)
    {
        var requests = Enumerable
            .Range(0, 2 * rule.Limit)
            .Select(_ => _cluster.Draw(Serving).Acquire(rule, key))
            .ToList();
        _cluster.Run(0.11);
        return requests.Count(request => request.Result == PermitResult.Granted);
    }

    private void Change()
    {
        var serving = Serving;
        _changeAt = Now + 1 + (4 * Random.NextDouble());

        if (IsStormy && _faults < 2 && serving.Count > 2 && Random.Next(2) == 0)
        {
            Disturb(_cluster.Draw(serving));
        }
        else if (serving.Count < 3 || (serving.Count < MostInstances && Random.Next(2) == 0))
        {
            _all.Add(new(_cluster.Add(null, [.. serving.Select(one => one.Machine)])));
            Tell($"{_all[^1]} starts");
        }
        else
        {
            var leaving = _cluster.Draw(serving);
            Tell($"{leaving} stops");

            foreach (var one in _held.FindAll(one => one.At == leaving))
            {
                _held.Remove(one);
                leaving.Release(one.Request);
            }

            leaving.Process.Stop(_cluster.Draw([0, 0.5]));
        }
    }

    private void Disturb(VirtualLimits victim)
    {
        var seconds = _cluster.Draw([0.3, 3, 20]);
        (string Name, Action Begin) fault = _cluster.Draw<(string, Action)>([
            ("crash", victim.Machine.Crash),
            ("pause", () => victim.Process.Pause(seconds)),
            ("partition", () => _cluster.Split(victim.Machine)),
            ("loss", () => _cluster.Degrade(15)),
        ]);
        Tell($"{fault.Name} of {victim} for {seconds} s");
        fault.Begin();
        _faults++;
        _changeAt += seconds;
        _cluster.After(seconds, _cluster.Network.Heal);
        _cluster.After(seconds, () => _cluster.Degrade(0));
    }

    private void Tell(string what) => Story.Add($"{Now:0.000} {what}");
}

/// <summary>R27.1, R27.3, R27.4, R27.5: the rate limiters under all faults at once.</summary>
public sealed class LimitDayTests
{
    [Fact]
    public void A_random_day_grants_the_limit_and_no_more_than_the_bound() => RandomRuns.Play(1, 3, Play);

    [Fact, Trait("Tier", "Long")]
    public void Many_random_days_grant_the_limit_and_no_more_than_the_bound() => RandomRuns.Play(4, 45, Play);

    private static void Play(int randomSeed)
    {
        var day = new LimitDay(randomSeed);

        try
        {
            day.Play();
        }
        finally
        {
            if (Environment.GetEnvironmentVariable("SWIM_SEED") is not null)
            {
                day.Story.ForEach(Console.WriteLine);
            }
        }
    }
}
