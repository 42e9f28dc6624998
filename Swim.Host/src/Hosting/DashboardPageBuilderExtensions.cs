using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Swim.Host;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers custom pages for the dashboards of a cluster.</summary>
public static class DashboardPageBuilderExtensions
{
    /// <summary>
    /// Registers a custom page, as a singleton, that the dashboards of all members show while the local
    /// member runs.
    /// </summary>
    /// <param name="builder">The builder of the member.</param>
    /// <typeparam name="TPage">
    /// The page class. Host startup fails if the page's name is invalid or already in use.
    /// </typeparam>
    /// <returns>The builder.</returns>
    public static ISwimBuilder AddDashboardPage<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TPage
    >(this ISwimBuilder builder)
        where TPage : class, IDashboardPage
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.TryAddSingleton<TPage>();
        builder.Services.AddKeyedSingleton<IDashboardPage>(builder.Name, (services, _) =>
            services.GetRequiredService<TPage>()
        );
        return builder;
    }
}
