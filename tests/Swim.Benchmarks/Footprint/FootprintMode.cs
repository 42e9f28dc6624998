using Swim.TestKit;

namespace Swim.Benchmarks.Footprint;

/// <summary>What Swim adds to one web application: its threads, its memory, its idle processor time and its first request.</summary>
internal static class FootprintMode
{
    public const string ProgramName = "Swim.Footprint";

    private const int Starts = 7;

    private static readonly string[] Variants = ["none", "membership", "all"];

    /// <param name="folder">The folder of a build of the application; null for the one that was built with this program.</param>
    /// <param name="isJson">Whether the rows are JSON.</param>
    public static async Task<int> RunAsync(string? folder, bool isJson)
    {
        var program = folder is null
            ? BuiltProgram.PathOf($"tests/{ProgramName}", ProgramName)
            : Path.GetFullPath($"{folder}/{ProgramName}.dll");
        var applications = Array.ConvertAll(Variants, variant => new MeasuredApplication(program, variant));

        try
        {
            await MeasureAsync(applications, new Report(isJson));
            return 0;
        }
        catch (BenchmarkException error)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return 1;
        }
        finally
        {
            await Task.WhenAll(applications.Select(application => application.DisposeAsync().AsTask()));
        }
    }

    private static async Task MeasureAsync(MeasuredApplication[] applications, Report report)
    {
        // The variants take turns, so that a machine whose speed changes slows them alike.
        for (var start = 1; start <= Starts; start++)
        {
            await Console.Error.WriteLineAsync($"start {start} of {Starts} of each variant");

            foreach (var application in applications)
            {
                await application.StartInstanceAsync();
            }
        }

        await Console.Error.WriteLineAsync(
            $"measuring idle instances for {(IdleUsage.WarmUpTime + IdleUsage.Duration).TotalSeconds} s"
        );
        await Task.Delay(IdleUsage.WarmUpTime);
        Array.ForEach(
            await Task.WhenAll(applications.Select(application => application.MeasureAsync())),
            report.Add
        );
    }
}
