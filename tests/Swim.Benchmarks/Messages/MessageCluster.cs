using System.Diagnostics;
using Swim.Host;

namespace Swim.Benchmarks.Messages;

/// <summary>What all members saw of a load.</summary>
/// <param name="PerSecond">The messages, divided by the time until the last one had reached all its receivers.</param>
/// <param name="Faults">The sum of <see cref="Tally.Faults"/>.</param>
/// <param name="DelaysMs">The delays at all receivers.</param>
internal sealed record Outcome(double PerSecond, long Faults, double[] DelaysMs);

/// <summary>The processes of one system, each of which runs a <see cref="MemberProgram"/>.</summary>
internal sealed class MessageCluster(Variant variant, int members, string mode = "messages")
    : ProcessGroup<Command>(mode, $"{variant}")
{
    private const int MaxWarmUpRounds = 30;
    private const int QuietCompilingMs = 30;

    public Variant Variant => variant;
    public int Size => members;

    private IEnumerable<int> Receivers => Enumerable.Range(1, members - 1);

    public async Task StartAsync()
    {
        await Console.Error.WriteLineAsync($"starting {members} members of {variant}");
        var key = variant.IsEncrypted ? SwimKey.Create().Reveal() : null;
        var first = await StartMemberAsync(new Setup(variant, 0, members, null, key));
        await Task.WhenAll(
            Receivers.Select(index => StartMemberAsync(new Setup(variant, index, members, first, key)))
        );
        await AskAsync<bool>(0, new Command.GetReady());
    }

    /// <summary>
    /// Sends until the runtime has almost stopped compiling, which takes seconds of processor time in each process. Most of each round has
    /// the modest rate, because that leaves the processors to the compiler. Returns the number of faults.
    /// </summary>
    public async Task<long> WarmUpAsync(Load load)
    {
        var faults = 0L;
        var quietRounds = 0;

        for (var round = 0; round < MaxWarmUpRounds && quietRounds < 2; round++)
        {
            var before = await ReadCompilingTimeAsync();
            faults += (await RunAsync(load with { Seconds = 0.2 })).Faults;
            faults += (await RunAsync(load with { Seconds = 0.4, PerSecond = Load.ModestRate })).Faults;
            var isQuiet = await ReadCompilingTimeAsync() - before < members * QuietCompilingMs;
            quietRounds = isQuiet ? quietRounds + 1 : 0;
        }

        return faults;
    }

    public async Task<Outcome> RunAsync(Load load)
    {
        await BeginAsync(load);
        return await FinishAsync(load);
    }

    public async Task BeginAsync(Load load)
    {
        await AskAllAsync<bool>(Receivers, new Command.Begin(load));
        await AskAsync<bool>(0, new Command.Begin(load));
    }

    public async Task<Outcome> FinishAsync(Load load)
    {
        var sender = await AskAsync<Tally>(0, new Command.Finish(0));
        var published = load.GoesToAll ? sender.Count : 0;
        Tally[] all = [sender, .. await AskAllAsync<Tally>(Receivers, new Command.Finish(published))];
        var time = Stopwatch.GetElapsedTime(sender.BeganAt, all.Max(tally => tally.EndedAt));
        return new Outcome(
            sender.Count / time.TotalSeconds,
            all.Sum(tally => tally.Faults),
            [.. all.SelectMany(tally => tally.DelaysMs)]
        );
    }

    /// <summary>Reads the vitals of all members, beginning with the sender.</summary>
    public Task<Vitals[]> ReadVitalsAsync() =>
        AskAllAsync<Vitals>(Enumerable.Range(0, members), new Command.ReadVitals());

    public async Task<double> ReadCompilingTimeAsync() =>
        (await ReadVitalsAsync()).Sum(vitals => vitals.CompilingMs);
}
