using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Host;
using Swim.Web.RateLimiting;

namespace Swim.Web.Checks;

/// <summary>Names the calls that a web application needs and has not made. Swim.Host finds this class by its name.</summary>
internal sealed class WebChecks : IApplicationChecks
{
    public void Attach(IServiceProvider services, IMemberContext member)
    {
        var application = new WebFeatures(services);
        var uses = new Lazy<ApplicationUses>(() => new(services));
        Run(member, ProductionCheck.NoPresence, () => FindMissingPresence(application, uses));
        Run(member, ProductionCheck.NoRateLimits, () => FindMissingRateLimits(application, uses));

        // Only then does the member have its options.
        services
            .GetService<IHostApplicationLifetime>()
            ?.ApplicationStarted.Register(() => CheckDeployment(application, uses, member));
    }

    /// <summary>A member without seeds is meant to be alone, or another check reports that it has none.</summary>
    private static void CheckDeployment(
        WebFeatures application,
        Lazy<ApplicationUses> uses,
        IMemberContext member
    )
    {
        var hasSeeds = member.Options is { Seeds.Count: > 0 } or { SeedProviders.Count: > 0 };

        if (hasSeeds && !member.Checks.IsDevelopment)
        {
            Run(member, ProductionCheck.LoginKeysLocal, () => FindLocalKeys(application));
            Run(member, ProductionCheck.NoAffinity, () => FindMissingAffinity(application, uses.Value));
        }
    }

    /// <summary>An application that has the call, and has not made it, has turned the feature off on purpose.</summary>
    private static string? FindMissingPresence(WebFeatures application, Lazy<ApplicationUses> uses) =>
        !application.Has<ISwimPresence>()
        && Array.Exists(
            [typeof(ISwimPresence), typeof(SwimCircuitPresence), typeof(SwimPresenceHubExtensions)],
            uses.Value.RefersTo
        )
        && !uses.Value.Calls(nameof(SwimPresenceBuilderExtensions.AddClusterPresence))
            ? "This application uses presence, but has not added it, so requests that need ISwimPresence or SwimCircuitPresence fail, and no connection is tracked. Call AddSwim().AddClusterPresence()."
            : null;

    /// <inheritdoc cref="FindMissingPresence"/>
    private static string? FindMissingRateLimits(WebFeatures application, Lazy<ApplicationUses> uses) =>
        !application.Has<NamedLimits>()
        && uses.Value.RefersTo(typeof(SwimRateLimitExtensions))
        && !uses.Value.Calls(nameof(SwimRateLimitExtensions.AddClusterRateLimits))
            ? "This application uses Swim's rate limits, but has not added them, so each request that they limit fails. Call AddSwim().AddClusterRateLimits()."
            : null;

    private static string? FindLocalKeys(WebFeatures application) =>
        application.UsersOfDataProtection().ToList() is [_, ..] users && !application.HasKeyStore()
            ? $"Data Protection has no shared store for its keys, so {List(users)} of one instance fail at the others. Call AddDataProtection().PersistKeysToSwim(), or use another store that all instances share."
            : null;

    private static string? FindMissingAffinity(WebFeatures application, ApplicationUses uses) =>
        !application.Satisfies(ProductionCheck.NoAffinity)
        && application.StatesInMemory(uses).ToList() is [_, ..] states
            ? $"This application has {List(states)}, whose requests fail if they reach another instance. Add the package Swim.Yarp and call AddSwim().AddInstanceAffinity(), unless the load balancer has sticky sessions."
            : null;

    private static string List(List<string> names) =>
        names.Count == 1 ? names[0] : $"{string.Join(", ", names[..^1])} and {names[^1]}";

    private static void Run(IMemberContext member, ProductionCheck check, Func<string?> find)
    {
        try
        {
            member.Checks.Set(check, find());
        }
#pragma warning disable CA1031 // Options and endpoints are the application's code, whose failure must not stop a start that worked before.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            member.Checks.Set(check, $"This check could not run. {exception.Message}");
        }
    }
}
