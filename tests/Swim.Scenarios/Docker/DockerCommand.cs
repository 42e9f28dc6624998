using Swim.Benchmarks;
using Swim.Scenarios.Kubernetes;

namespace Swim.Scenarios.Docker;

/// <summary>The scenario <c>docker</c>, which needs the engine that <c>.ci/docker</c> starts.</summary>
internal static class DockerCommand
{
    private static readonly Uri Proxy = new("http://127.0.0.1:8080");

    public static Task<int> RunAsync(string[] arguments) =>
        arguments switch
        {
            ["compose", var logs] => Outcome.ReportAsync(
                () => CountFailuresAsync(Platform.Compose, logs),
                logs
            ),
            ["swarm", var logs] => Outcome.ReportAsync(() => CountFailuresAsync(Platform.Swarm, logs), logs),
            _ => throw new CannotRunException("usage: .ci/docker [--no-build] [compose | swarm]"),
        };

    private static async Task<int> CountFailuresAsync(Platform platform, string logs)
    {
        await using var containers = new Containers(platform.Label, logs);
        using var customer = new Customer();
        Console.WriteLine("deploying the shop");
        await platform.StartAsync();
        await Clock.UntilAsync(
            async () =>
                (await containers.ListAsync()).Count(containers.HasJoined) == 3
                && await AnswersAsync(customer),
            "three containers have joined, and nginx reaches them"
        );
        await customer.LogInAsync(Proxy);
        var targets = new SaveTargets(containers, Proxy);
        await using var traffic = new Traffic(customer, targets.ListAsync, Proxy);
        var runner = new DockerRunner(containers, traffic, targets);
        var report = new Report(isJson: false);
        var failed = 0;

        DockerStep[] steps =
        [
            // The first step judges the warnings of the start.
            new("start", IsOrderly: true, 3, _ => Task.CompletedTask),
            new("visitors", IsOrderly: true, 3, _ => Visitors.CheckAsync(customer)),
            .. platform.Steps,
        ];

        foreach (var step in steps)
        {
            var (row, violations) = await runner.TakeAsync(step);
            report.Add(row);
            Array.ForEach(violations, violation => Console.WriteLine($"FAILED in {step.Name}: {violation}"));
            failed += violations.Length;
        }

        return failed;
    }

    private static async Task<bool> AnswersAsync(Customer customer)
    {
        try
        {
            await customer.ReadAsync(Proxy);
            return true;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
