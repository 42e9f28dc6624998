using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Swim.Web.DataProtection;

/// <summary>The names under which an application protects its data, with and without Swim.</summary>
/// <param name="Own">The name in use. Instances with the same name share a key ring.</param>
/// <param name="Default">The name that Swim gives an application that sets none.</param>
/// <param name="ContentRoot">The name that ASP.NET Core gives an application that sets none; null if the application has its own discriminator.</param>
/// <param name="IsChosen">Whether the application has set its name, even if that equals the default.</param>
internal sealed record ApplicationNames(string Own, string Default, string? ContentRoot, bool IsChosen)
{
    public static ApplicationNames Of(IServiceProvider services)
    {
        var name = services
            .GetRequiredService<IOptions<DataProtectionOptions>>()
            .Value.ApplicationDiscriminator;
        var standard = DefaultName.Of(services);
        var isDefault =
            services.GetService<IApplicationDiscriminator>() is DefaultName given && given.Is(name);
        return new ApplicationNames(
            string.IsNullOrEmpty(name) ? standard : name,
            standard,
            KeyRingRegistration.ContentRootOf(services),
            IsChosen: !isDefault
        );
    }
}

/// <summary>Provides the name of an application that sets none: the host's application name, which is usually the name of the assembly.</summary>
internal sealed class DefaultName(IServiceProvider services) : IApplicationDiscriminator
{
    public string Discriminator { get; } = new(Of(services).AsSpan().Trim());

    public static string Of(IServiceProvider services) =>
        services.GetService<IHostEnvironment>()?.ApplicationName is { Length: > 0 } name ? name : "default";

    /// <summary>
    /// Whether a name came from this class. The options do not record who set their name, so this method compares references: only this class creates
    /// this string object.
    /// </summary>
    public bool Is(string? name) => ReferenceEquals(name, Discriminator);
}
