using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Host;
using Swim.Web.RateLimiting;

namespace Swim.Web.Checks;

/// <summary>Reports the setup calls that a web application needs and has not made. Swim.Host finds this class by its name.</summary>
internal sealed class WebChecks : IApplicationChecks
{
    public IEnumerable<string> FindProblems(
        IServiceProvider services,
        IEnumerable<ServiceDescriptor> registrations,
        SwimNodeOptions options
    )
    {
        var application = new WebFeatures(services, registrations);
        string?[] found =
        [
            Find(ProductionCheck.NoPresence, FindMissingPresence),
            Find(ProductionCheck.NoRateLimits, FindMissingRateLimits),
        ];
        return found.OfType<string>();

        string? Find(ProductionCheck check, Func<WebFeatures, string?> find)
        {
            try
            {
                return !options.Acknowledges(check) && find(application) is { } text
                    ? $"{check.Id}: {text} If this is deliberate, add {check.Id} to the setting AcknowledgedChecks."
                    : null;
            }
            catch (Exception exception)
                when (exception is IOException or UnauthorizedAccessException or BadImageFormatException)
            {
                // An assembly that cannot be read proves no mistake.
                return null;
            }
        }
    }

    /// <summary>Runs the checks that only advise once the application has started, because only then does the member know its seeds.</summary>
    public void Attach(
        IServiceProvider services,
        IEnumerable<ServiceDescriptor> registrations,
        IMemberContext member
    ) =>
        services
            .GetService<IHostApplicationLifetime>()
            ?.WhenServing(() => RunAll(new WebFeatures(services, registrations), member));

    private static void RunAll(WebFeatures application, IMemberContext member)
    {
        // A member without seeds is meant to be alone, or another check reports that it has none.
        var hasSeeds = member.Options is { Seeds.Count: > 0 } or { SeedProviders.Count: > 0 };

        if (hasSeeds && !member.Checks.IsDevelopment)
        {
            Run(member, ProductionCheck.LoginKeysLocal, () => FindLocalKeys(application));
            Run(member, ProductionCheck.NoAffinity, () => FindMissingAffinity(application));
        }
    }

    /// <summary>
    /// Returns a problem if the application uses the feature without having added it; otherwise null. An application whose code contains the Add
    /// call, but has not run that call, has turned the feature off on purpose.
    /// </summary>
    private static string? FindMissingPresence(WebFeatures application) =>
        !application.Has<ISwimPresence>()
        && Array.Exists(
            [typeof(ISwimPresence), typeof(SwimCircuitPresence), typeof(SwimPresenceHubExtensions)],
            application.Uses.CallsMethodOf
        )
        && !application.Uses.Calls(nameof(SwimPresenceBuilderExtensions.AddClusterPresence))
            ? "This application uses presence, but has not added it, so requests that need ISwimPresence or SwimCircuitPresence fail, and no connection is tracked. Call AddSwim().AddClusterPresence()."
            : null;

    /// <inheritdoc cref="FindMissingPresence"/>
    private static string? FindMissingRateLimits(WebFeatures application) =>
        !application.Has<NamedLimits>()
        && application.Uses.CallsMethodOf(typeof(SwimRateLimitExtensions))
        && !application.Uses.Calls(nameof(SwimRateLimitExtensions.AddClusterRateLimits))
            ? "This application uses Swim's rate limits, but has not added them, so each request that they limit fails. Call AddSwim().AddClusterRateLimits()."
            : null;

    private static string? FindLocalKeys(WebFeatures application) =>
        application.UsersOfDataProtection().ToList() is [_, ..] users && !application.HasKeyStore()
            ? $"Data Protection has no shared store for its keys, so {List(users)} of one instance fail at the others. Call AddDataProtection().PersistKeysToSwim with a directory, or use another store that all instances share."
            : null;

    private static string? FindMissingAffinity(WebFeatures application) =>
        !application.Satisfies(ProductionCheck.NoAffinity)
        && application.StatesInMemory().ToList() is [_, ..] states
            ? $"This application has {List(states)}, whose requests fail if they reach another instance. Add the package Swim.Yarp and call AddSwim().AddInstanceAffinity(), unless the load balancer has sticky sessions."
            : null;

    private static string List(List<string> names) =>
        names.Count == 1 ? names[0] : $"{string.Join(", ", names[..^1])} and {names[^1]}";

    private static void Run(IMemberContext member, ProductionCheck check, Func<string?> find)
    {
        if (member.Checks.IsAcknowledged(check.Id))
        {
            return;
        }

        try
        {
            member.Checks.Set(check, find());
        }
#pragma warning disable CA1031 // A check that cannot read the application's assembly must not keep the other checks from running.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            member.Checks.Set(check, $"This check could not run. {exception.Message}");
        }
    }
}
