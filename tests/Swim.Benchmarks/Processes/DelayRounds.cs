namespace Swim.Benchmarks;

/// <summary>
/// The delays of one system under one load, from short rounds. The runtime compiles code again after its 30th call, so what runs once a second is
/// still being compiled minutes after the start. On few cores that delays messages by milliseconds. The rounds in which any process has compiled are
/// therefore kept separately, and the others are called quiet.
/// </summary>
/// <param name="wanted">The number of quiet rounds that is enough.</param>
/// <param name="readCompilingMs">Reads the time that the processes of all compared systems have spent on compiling.</param>
internal sealed class DelayRounds(int wanted, Func<Task<double>> readCompilingMs)
{
    private const double QuietCompilingMs = 2;

    private readonly List<double> _quiet = [];
    private readonly List<double> _whileCompiling = [];

    public int QuietRounds { get; private set; }
    public double[] QuietMs => [.. _quiet];
    public double[] WhileCompilingMs => [.. _whileCompiling];

    /// <summary>Runs one more round, unless enough were quiet.</summary>
    public async Task AddAsync(Func<Task<double[]>> round)
    {
        if (QuietRounds == wanted)
        {
            return;
        }

        var before = await readCompilingMs();
        var delays = await round();
        var isQuiet = await readCompilingMs() - before < QuietCompilingMs;
        (isQuiet ? _quiet : _whileCompiling).AddRange(delays);
        QuietRounds += isQuiet ? 1 : 0;
    }
}
