using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swim.Released.Behaviour;

/// <summary>Release 1036 can deadlock if two threads first use its libraries at the same moment. The cases of a table run in parallel, and would cause that.</summary>
internal static class EagerLibraries
{
    /// <summary>Runs the module initializers of all Swim libraries beside this program, one after the other.</summary>
    public static void Initialize()
    {
        foreach (var path in Directory.EnumerateFiles(AppContext.BaseDirectory, "Swim.*.dll"))
        {
            var library = Assembly.Load(Path.GetFileNameWithoutExtension(path));
            RuntimeHelpers.RunModuleConstructor(library.ManifestModule.ModuleHandle);
        }
    }
}
