using Swim.Benchmarks;
using Swim.Kubernetes;

if (args is not [var logs, .. var names] || names.Except(Step.All.Select(step => step.Name)).Any())
{
    Console.Error.WriteLine(
        $"usage: .ci/kubernetes [--no-build] [STEP...]\nThe steps are {string.Join(", ", Step.All.Select(step => step.Name))}."
    );
    return 2;
}

// The script asks this before it spends the time to start Kubernetes.
if (logs == "--check-names")
{
    return 0;
}

try
{
    using var deployment = new Deployment(logs);
    using var customer = new Customer();
    Console.WriteLine("deploying the shop");
    var service = await deployment.CreateAsync();
    await Clock.UntilAsync(deployment.IsRolledOutAsync, "the first pods are ready");
    await customer.LogInAsync(service);
    await using var traffic = new Traffic(customer, deployment, service);
    var day = new Day(deployment, customer, traffic);
    await day.BeginAsync();
    var report = new Report(isJson: false);
    var failed = 0;

    foreach (var step in Step.All.Where(step => names.Length == 0 || names.Contains(step.Name)))
    {
        var (row, violations) = await day.TakeAsync(step);
        report.Add(row);
        Array.ForEach(violations, violation => Console.WriteLine($"FAILED in {step.Name}: {violation}"));
        failed += violations.Length;
    }

    Console.WriteLine(
        failed == 0 ? "All checks have passed." : $"{failed} checks have failed. The logs are in {logs}."
    );
    return failed == 0 ? 0 : 1;
}
catch (Exception error)
    when (error
            is StepFailedException
                or CannotRunException
                or HttpRequestException
                or OperationCanceledException
    )
{
    Console.WriteLine($"FAILED: {error.Message} The logs are in {logs}.");
    return 1;
}
