using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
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
        var used = TypesUsedBy(assembly);

        // An application that has the call, and has not made it, has turned presence off on purpose.
        return
            Array.Exists(Uses, type => used.Contains(type.FullName!))
            && !used.Contains(typeof(SwimPresenceBuilderExtensions).FullName!)
            ? "This application uses presence, but has not added it, so requests that need ISwimPresence or SwimCircuitPresence fail, and no connection is tracked. Call AddSwim().AddClusterPresence()."
            : null;
    }

    /// <summary>An application in a single file or in native code has no such file, and so refers to nothing.</summary>
    [UnconditionalSuppressMessage("SingleFile", "IL3000", Justification = "An empty location is handled.")]
    private static HashSet<string> TypesUsedBy(Assembly? assembly)
    {
        if (assembly is not { IsDynamic: false, Location: { Length: > 0 } path })
        {
            return [];
        }

        using var file = new PEReader(File.OpenRead(path));
        var reader = file.GetMetadataReader();
        return
        [
            .. reader
                .TypeReferences.Select(reader.GetTypeReference)
                .Select(type => $"{reader.GetString(type.Namespace)}.{reader.GetString(type.Name)}"),
        ];
    }
}
