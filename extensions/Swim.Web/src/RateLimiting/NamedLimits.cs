using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>The member of an application that has its rate limits, and their options.</summary>
internal sealed record LimitRegistration(string Cluster, SwimRateLimitOptions Options)
{
    /// <summary>Registers the rate limits, unless an earlier call has.</summary>
    public static LimitRegistration Of(ISwimBuilder builder)
    {
        var services = builder.Services;

        if (services.FirstOrDefault(one => one.ServiceType == typeof(LimitRegistration)) is { } earlier)
        {
            var known = (LimitRegistration)earlier.ImplementationInstance!;
            return known.Cluster == builder.Name
                ? known
                : throw new InvalidOperationException(
                    "Only one member of an application can have rate limits. Call AddClusterRateLimits for one of them."
                );
        }

        var registration = new LimitRegistration(builder.Name, new());
        services.AddSingleton(registration);
        services.AddHttpContextAccessor();
        services.AddSingleton(registration.Attach);
        builder.AddExtension((provider, _) => provider.GetRequiredService<NamedLimits>());
        services.PostConfigure<RateLimiterOptions>(middleware =>
            middleware.GlobalLimiter = new SinglePassLimiter(middleware.GlobalLimiter)
        );
        return registration;
    }

    private NamedLimits Attach(IServiceProvider services)
    {
        var member = services.GetMemberContext(Cluster);
        var logger = services.GetRequiredService<ILogger<SwimRateLimit>>();
        var options = Options.Checked();
        var driver = RateLimitExtension.Attach(member, options, logger);
        driver.When(member.Started, _ =>
            member.Cluster?.GetPages().GetOrAdd(LimitsPage.PageName, () => new LimitsPage(Report))
        );
        return new NamedLimits(driver, options, services.GetRequiredService<IHttpContextAccessor>());

        LimitsReport Report()
        {
            using var scope = driver.Enter();
            return scope.Extension.Report();
        }
    }
}

/// <summary>Finds the limits of an application by their names. Only the first use of a name takes the extension's lock.</summary>
internal sealed class NamedLimits(
    ExtensionDriver<RateLimitExtension> driver,
    SwimRateLimitOptions options,
    IHttpContextAccessor requests
)
{
    private const int MaxNameLength = 64;

    private readonly ConcurrentDictionary<
        string,
        (SwimRateLimit ForRequests, SwimRateLimit ForOthers)
    > _limits = [];

    public ExtensionDriver<RateLimitExtension> Driver => driver;

    public static NamedLimits In(IServiceProvider services) =>
        services.GetService<NamedLimits>()
        ?? throw new InvalidOperationException(
            "Swim's rate limits are not registered. Call builder.Services.AddSwim().AddClusterRateLimits()."
        );

    public static void RequireName(string name, string field) =>
        Bounds.RequireLength(name, MaxNameLength, field);

    public SwimRateLimit Get(string name, bool isForRequests)
    {
        RequireName(name, nameof(name));
        var known = _limits.TryGetValue(name, out var earlier) ? earlier : _limits.GetOrAdd(name, Create);
        return isForRequests ? known.ForRequests : known.ForOthers;
    }

    private (SwimRateLimit ForRequests, SwimRateLimit ForOthers) Create(string name)
    {
        using var scope = driver.Enter();
        var source = new LimitSource(driver, scope.Extension.LimitOf(name))
        {
            Requests = requests,
            BlocksForOwner = options.BlockForOwner,
        };
        return (new(source with { IsForRequests = true }), new(source));
    }
}
