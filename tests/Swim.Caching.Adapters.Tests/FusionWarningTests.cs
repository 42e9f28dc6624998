using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Swim.Host;
using ZiggyCreatures.Caching.Fusion;

namespace Swim.Caching.Adapters.Tests;

/// <summary>Swim warns of each setting of FusionCache that voids the guarantee.</summary>
public sealed class FusionWarningTests
{
    [Fact]
    public async Task Default_options_that_keep_all_changes_local_cause_a_warning()
    {
        var services = new ServiceCollection().AddLogging(log => log.AddFakeLogging());
        services.AddSwim();
        services
            .AddFusionCache()
            .WithSwimBackplane()
            .WithDefaultEntryOptions(entry => entry.SkipBackplaneNotifications = true);
        await using var provider = services.BuildServiceProvider();
        provider.GetRequiredService<IFusionCache>();
        var log = provider.GetRequiredService<FakeLogCollector>();

        await Deadline.UntilAsync(
            () => log.GetSnapshot().Any(entry => entry.Message.Contains("reach no other instance")),
            () => "it warns"
        );
    }
}
