using Swim.JobFaults;

if (args is [MemberService.Command, .. var settings])
{
    await MemberService.RunAsync(settings);
    return 0;
}

if (args is [Proxy.Command])
{
    await Proxy.RunAsync();
}

if (args is ["--help" or "-h"])
{
    Console.WriteLine(Options.Usage);
    return 0;
}

try
{
    var isInside = args is [Sandbox.Command, ..];
    var options = Options.Parse(isInside ? args[1..] : args);

    if (!isInside)
    {
        return await Sandbox.RunAsync(args);
    }

    Sandbox.Enter();
    var trials = await new Campaign(options).RunAsync();
    Report.Print(trials, options.Json);
    return trials.Any(trial => trial.Violations.Count > 0) ? 1 : 0;
}
catch (CannotRunException error)
{
    Console.Error.WriteLine(error.Message);
    return 2;
}
