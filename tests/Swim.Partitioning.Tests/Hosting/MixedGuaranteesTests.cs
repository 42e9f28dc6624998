namespace Swim.Partitioning.Tests.Hosting;

/// <summary>A strict member reports what keeps its jobs from having the strict guarantee.</summary>
public sealed class MixedGuaranteesTests
{
    [Fact]
    public async Task R25_5_A_strict_member_names_the_members_with_leases_that_are_not_strict_until_all_are()
    {
        await using var strict = await StartAsync(null, isStrict: true);
        await using var withoutLeases = await TestHost.StartMemberAsync(strict.Cluster);
        await using var lenient = await StartAsync(strict, isStrict: false);
        await using var alsoLenient = await StartAsync(strict, isStrict: false);
        await UntilNamedAsync(strict, lenient, alsoLenient);
        await lenient.Cluster.SeesAsync(3);
        Assert.Null(FindingOf(lenient));

        await alsoLenient.DisposeAsync();
        await using var replacement = await StartAsync(strict, isStrict: true);
        await UntilNamedAsync(replacement, lenient);
        await UntilNamedAsync(strict, lenient);

        await lenient.DisposeAsync();
        await Deadline.UntilAsync(
            () => FindingOf(strict) is null && FindingOf(replacement) is null,
            () => $"the findings end. {FindingOf(strict)} {FindingOf(replacement)}"
        );
        Assert.Contains(strict.Log.Of("Swim.Host.SwimNode", 84), one => one.Message.StartsWith("mixed-"));
    }

    private static Task<TestHost> StartAsync(TestHost? seed, bool isStrict)
    {
        var host = new TestHost();
        host.Builder.Services.AddSwim(options =>
            {
                TestHost.Quicken(options, seed?.Cluster);
                options.StrictGuarantees = isStrict;
            })
            .AddClusterJob<Idle>();
        return host.StartedAsync();
    }

    private static string? FindingOf(TestHost host) =>
        host.Cluster.Hints.FirstOrDefault(hint => hint.Text.StartsWith("mixed-guarantees:"))?.Text;

    private static Task UntilNamedAsync(TestHost at, params TestHost[] named) =>
        Deadline.UntilAsync(
            () =>
                FindingOf(at) is { } text
                && text.Split("127.0.0.1:").Length == named.Length + 1
                && named.All(one => text.Contains($"{one.Cluster.LocalEndPoint}")),
            () => $"it names {named.Length} members. {FindingOf(at)}"
        );

    private sealed class Idle : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) =>
            Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
