using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Swim.Aspire.Tests;

/// <summary>Two health checks of one name would stop the service.</summary>
public sealed class OwnHealthCheckTests
{
    [Fact]
    public void The_check_that_a_service_adds_itself_is_the_only_one_in_either_order()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.AddSwim();
        builder.Services.AddHealthChecks().AddSwim(tags: ["ready"]);
        builder.AddSwim();

        using var host = builder.Build();
        var options = host.Services.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value;
        Assert.Contains("ready", Assert.Single(options.Registrations).Tags);
    }
}
