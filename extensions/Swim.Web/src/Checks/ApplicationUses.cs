using System.Diagnostics.CodeAnalysis;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Web.Checks;

/// <summary>
/// The types and methods to which the application's own assembly refers. They show a feature that is used without having been added. A placeholder
/// service that throws would do that too, but would break programs that ask the container whether the feature is there.
/// </summary>
internal sealed class ApplicationUses
{
    private readonly HashSet<string> _types = [];
    private readonly HashSet<string> _methods = [];

    /// <summary>An application in a single file or in native code has no file to read, and so refers to nothing.</summary>
    [UnconditionalSuppressMessage("SingleFile", "IL3000", Justification = "An empty location is handled.")]
    public ApplicationUses(IServiceProvider services)
    {
        var name = services.GetService<IHostEnvironment>()?.ApplicationName;
        var assembly = Array.Find(AppDomain.CurrentDomain.GetAssemblies(), one => one.GetName().Name == name);

        if (assembly is not { IsDynamic: false, Location: { Length: > 0 } path })
        {
            return;
        }

        using var file = new PEReader(File.OpenRead(path));
        var reader = file.GetMetadataReader();

        foreach (var type in reader.TypeReferences.Select(reader.GetTypeReference))
        {
            _types.Add($"{reader.GetString(type.Namespace)}.{reader.GetString(type.Name)}");
        }

        foreach (var method in reader.MemberReferences.Select(reader.GetMemberReference))
        {
            _methods.Add(reader.GetString(method.Name));
        }
    }

    public bool RefersTo(Type type) => _types.Contains(type.FullName!);

    public bool Calls(string method) => _methods.Contains(method);
}
