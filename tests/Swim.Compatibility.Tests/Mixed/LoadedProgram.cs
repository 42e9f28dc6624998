using System.Runtime.Loader;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>The released program in this process, with the libraries that lie beside it and no others.</summary>
internal sealed class LoadedProgram : AssemblyLoadContext
{
    private readonly string _folder;

    private LoadedProgram(string name, string path)
        : base(name)
    {
        _folder = Path.GetDirectoryName(path)!;
        Assembly = LoadFromAssemblyPath(path);
    }

    /// <summary>With the libraries of the release.</summary>
    public static LoadedProgram Released { get; } = new("released", ReleasedProgram.WithReleasedLibraries);

    /// <summary>With the libraries of today.</summary>
    public static LoadedProgram Updated { get; } = new("updated", ReleasedProgram.WithLibrariesOfToday);

    public Assembly Assembly { get; }

    /// <summary>Null for what is not in the folder: those are the libraries of .NET, which both programs share.</summary>
    protected override Assembly? Load(AssemblyName assemblyName)
    {
        var path = Path.Combine(_folder, $"{assemblyName.Name}.dll");
        return File.Exists(path) ? LoadFromAssemblyPath(path) : null;
    }
}
