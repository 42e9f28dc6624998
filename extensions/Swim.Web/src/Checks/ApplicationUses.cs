using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Swim.Web.Checks;

/// <summary>
/// Lists the methods that an assembly of the application calls, so that a check can find a feature that is used without having been added. A
/// placeholder service that throws would find that mistake too, but would break programs that ask the container whether the feature is registered.
/// </summary>
internal sealed class ApplicationUses
{
    private readonly HashSet<string> _types = [];
    private readonly HashSet<string> _methods = [];

    /// <summary>Reads the assembly's file. A single-file or native application has no such file, so no calls are found.</summary>
    [UnconditionalSuppressMessage("SingleFile", "IL3000", Justification = "An empty location is handled.")]
    public ApplicationUses(Assembly? assembly)
    {
        if (assembly is not { IsDynamic: false, Location: { Length: > 0 } path })
        {
            return;
        }

        using var file = new PEReader(File.OpenRead(path));
        var reader = file.GetMetadataReader();

        foreach (var method in reader.MemberReferences.Select(reader.GetMemberReference))
        {
            _methods.Add(reader.GetString(method.Name));

            if (method.Parent.Kind == HandleKind.TypeReference)
            {
                var type = reader.GetTypeReference((TypeReferenceHandle)method.Parent);
                _types.Add($"{reader.GetString(type.Namespace)}.{reader.GetString(type.Name)}");
            }
        }
    }

    /// <summary>
    /// Whether the assembly calls a method of the type. A reference to the type alone does not count, because the compiler also writes such a
    /// reference for an unused alias or static using.
    /// </summary>
    public bool CallsMethodOf(Type type) => _types.Contains(type.FullName!);

    public bool Calls(string method) => _methods.Contains(method);
}
