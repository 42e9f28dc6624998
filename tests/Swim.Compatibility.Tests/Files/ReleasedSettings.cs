using System.Runtime.Loader;

namespace Swim.Compatibility.Tests.Files;

/// <summary>The settings that a service of the release has, by its own libraries.</summary>
internal static class ReleasedSettings
{
    /// <summary>
    /// The names of the options that a configuration can set. What takes a function can be set in code only.
    /// </summary>
    public static IReadOnlyList<string> Names { get; } = Read();

    private static List<string> Read()
    {
        var libraries = new Libraries(Path.GetDirectoryName(ReleasedProgram.WithReleasedLibraries)!);
        var options = libraries
            .LoadFromAssemblyName(new AssemblyName("Swim.Host"))
            .GetType("Swim.Host.SwimOptions", throwOnError: true)!;

        return
        [
            .. options
                .GetProperties(BindingFlags.Public | BindingFlags.Instance)
                .Where(option => !option.PropertyType.IsAssignableTo(typeof(Delegate)))
                .Select(option => option.Name),
        ];
    }

    /// <summary>Loads the libraries in a folder beside those of the same names that run already.</summary>
    private sealed class Libraries(string folder) : AssemblyLoadContext("the release")
    {
        protected override Assembly? Load(AssemblyName name)
        {
            var path = Path.Combine(folder, $"{name.Name}.dll");
            return File.Exists(path) ? LoadFromAssemblyPath(path) : null;
        }
    }
}
