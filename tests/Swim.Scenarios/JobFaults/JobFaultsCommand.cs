namespace Swim.Scenarios.JobFaults;

/// <summary>The scenario <c>job-faults</c>.</summary>
internal static class JobFaultsCommand
{
    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is ["--help" or "-h"])
        {
            Console.WriteLine(Options.Usage);
            return 0;
        }

        var options = Options.Parse(arguments);
        return await Sandbox.RunAsync(() => CheckAsync(options));
    }

    private static async Task<int> CheckAsync(Options options)
    {
        var trials = await new Campaign(options).RunAsync();
        Report.Print(trials, options.Json);
        return trials.Any(trial => trial.Violations.Count > 0) ? 1 : 0;
    }
}
