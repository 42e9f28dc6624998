using System.Reflection;
using System.Reflection.Metadata;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Web.Checks;

/// <summary>
/// Finds an application that uses presence without adding it. A placeholder service that throws would break programs that ask the container
/// whether presence is there, so this reads which types the application's assembly refers to.
/// </summary>
internal static class ForgottenPresence
{
    private static readonly Type[] Uses =
    [
        typeof(ISwimPresence),
        typeof(SwimCircuitPresence),
        typeof(SwimPresenceHubExtensions),
    ];

    /// <summary>Returns the finding, or null if there is none.</summary>
    public static string? Find(IServiceProvider services)
    {
        if (services.GetService<IServiceProviderIsService>()?.IsService(typeof(ISwimPresence)) != false)
        {
            return null;
        }

        var name = services.GetService<IHostEnvironment>()?.ApplicationName;
        var assembly = Array.Find(AppDomain.CurrentDomain.GetAssemblies(), one => one.GetName().Name == name);

        // An application that has the call, and has not made it, has turned presence off on purpose.
        return
            assembly is not null
            && Array.Exists(Uses, type => RefersTo(assembly, type))
            && !RefersTo(assembly, typeof(SwimPresenceBuilderExtensions))
            ? "This application uses presence, but has not added it, so requests that need ISwimPresence or SwimCircuitPresence fail, and no connection is tracked. Call AddSwim().AddClusterPresence()."
            : null;
    }

    /// <summary>Native code has no such metadata, and so refers to nothing.</summary>
    private static unsafe bool RefersTo(Assembly assembly, Type type)
    {
        if (!assembly.TryGetRawMetadata(out var metadata, out var length))
        {
            return false;
        }

        var reader = new MetadataReader(metadata, length);
        return reader
            .TypeReferences.Select(reader.GetTypeReference)
            .Any(reference =>
                reader.StringComparer.Equals(reference.Name, type.Name)
                && reader.StringComparer.Equals(reference.Namespace, type.Namespace!)
            );
    }
}
