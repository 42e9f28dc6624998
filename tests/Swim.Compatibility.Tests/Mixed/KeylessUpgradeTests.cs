namespace Swim.Compatibility.Tests.Mixed;

/// <summary>A cluster of the previous release that has no key upgrades without a stop, in each of the two documented ways.</summary>
[Collection(nameof(MixedClusters))]
public sealed class KeylessUpgradeTests
{
    private const int Instances = 2;

    /// <summary>The two clusters run side by side, because both mostly wait.</summary>
    [Fact]
    public Task The_state_and_the_logins_outlast_an_upgrade_that_acknowledges_no_key_or_adds_a_key()
    {
        var key = $"Swim:Keys:0={SwimKey.Create().Reveal()}";

        return Task.WhenAll(
            UpgradeAsync([
                ["Swim:AcknowledgedChecks=no-key"],
            ]),
            UpgradeAsync([
                [key, "Swim:Encryption=Accepted"],
                [key, "Swim:Encryption=Preferred"],
                [key, "Swim:Encryption=Required"],
            ])
        );
    }

    /// <summary>Replaces all instances once for each round, with the settings of that round.</summary>
    private static async Task UpgradeAsync(string[][] rounds)
    {
        await using var cluster = new ShopCluster(hasKey: false);

        for (var count = 0; count < Instances; count++)
        {
            await cluster.AddAsync(ReleasedProgram.Previous, "Swim:AcknowledgedChecks=no-key,no-seeds");
        }

        var writer = cluster.Serving[0];
        var login = await writer.LogInWithNewKeyAsync("ann");
        await StateChecks.FlagIsWatchedAsync(writer, cluster.Serving);

        foreach (var settings in rounds.SelectMany(round => Enumerable.Repeat(round, Instances)))
        {
            await cluster.AddAsync(ReleasedProgram.Today, settings);
            await StateChecks.AllAreLoggedInAsync([login], cluster.Serving);
            await cluster.StopAsync(cluster.Serving[0]);
            await StateChecks.FlagIsAsync(writer.Name, cluster.Serving);
        }

        await cluster.StopAndCheckRunsAsync();
    }
}
