using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;

namespace Swim;

/// <summary>
/// Warns if Swim libraries that use each other's internals have different versions, as <c>Swim.Core.targets</c> does in a build. Among copied files, any
/// library may be the only new library. So <c>Package.props</c> compiles this file into each library, and the file uses no type of Swim.
/// </summary>
file static class VersionCheck
{
    // Under this key, AppContext holds an array of the warnings that any Swim library has reported. Swim.Host logs them at its start.
    private const string MessagesKey = "Swim.OutdatedPackages";

    private static readonly string[] Coupled =
    [
        "Swim.AspNetCore",
        "Swim.CSharp",
        "Swim.Caching",
        "Swim.Caching.FusionCache",
        "Swim.Caching.OutputCache",
        "Swim.Core",
        "Swim.Host",
        "Swim.Partitioning",
        "Swim.ServiceDiscovery",
        "Swim.Web",
        "Swim.Yarp",
    ];

    // These releases used only the public API of the others.
    private static readonly string[] Uncoupled =
    [
        "Swim.AspNetCore/0.1.0-alpha.0.297",
        "Swim.AspNetCore/0.1.0-alpha.0.459",
        "Swim.Partitioning/0.1.0-alpha.0.297",
        "Swim.ServiceDiscovery/0.1.0-alpha.0.297",
        "Swim.Yarp/0.1.0-alpha.0.698",
    ];

    private static Assembly Own => typeof(VersionCheck).Assembly;

    /// <summary>Checks the libraries that are loaded, and each later one before its code runs.</summary>
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "The first call into another library may fail.")]
    public static void Begin()
    {
        // Native code comes from one build, which has compared the versions.
        if (
            !RuntimeFeature.IsDynamicCodeSupported
            || AssemblyLoadContext.GetLoadContext(Own) is not { } context
        )
        {
            return;
        }

        foreach (var assembly in AppDomain.CurrentDomain.GetAssemblies())
        {
            Check(assembly, context);
        }

        AssemblyLoadEventHandler check = (_, loaded) => Check(loaded.LoadedAssembly, context);

        // The handler would otherwise keep a plug-in from being unloaded.
        context.Unloading += _ => AppDomain.CurrentDomain.AssemblyLoad -= check;

        // This must be the last statement. A thread that loads an assembly calls the handler, and so waits until this initializer has
        // ended. If the initializer then needed that assembly, both threads would wait forever.
        AppDomain.CurrentDomain.AssemblyLoad += check;
    }

    private static void Check(Assembly other, AssemblyLoadContext context)
    {
        // Plug-ins in different load contexts can each have their own version.
        if (Array.IndexOf(Coupled, NameOf(other)) < 0 || AssemblyLoadContext.GetLoadContext(other) != context)
        {
            return;
        }

        if (VersionOf(Own) is { } own && VersionOf(other) is { } others && own != others)
        {
            var (name, version, newer) = IsOlder(own, others)
                ? (NameOf(Own), own, others)
                : (NameOf(other), others, own);

            if (Coupled.Contains(name) && !Uncoupled.Contains($"{name}/{version}"))
            {
                Report(
                    $"{name} has version {version}, but other Swim packages have {newer}. They use each other's internals, so calls between them can fail. Update {name} to {newer}."
                );
            }
        }
    }

    // GetName would fail for an assembly with a culture if globalization is invariant.
    private static string? NameOf(Assembly assembly) => assembly.FullName?.Split(',')[0];

    private static string? VersionOf(Assembly assembly) =>
        assembly
            .GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion.Split('+')[0];

    private static bool IsOlder(string first, string second) =>
        string.CompareOrdinal(SortKeyOf(first), SortKeyOf(second)) < 0;

    /// <summary>Returns a text that sorts ordinally as versions do. Numbers are padded to one width, and a release sorts after its prereleases.</summary>
    private static string SortKeyOf(string version)
    {
        var parts = version
            .Split('.', '-')
            .Select(part => part.All(char.IsAsciiDigit) ? part.PadLeft(10, '0') : part);
        return string.Join(' ', parts) + (version.Contains('-') ? "" : "~");
    }

    /// <summary>Writes a warning once to stderr and stores it for the log. No logger exists yet, and the registration of services can already fail.</summary>
    [SuppressMessage("Reliability", "CA2002", Justification = "The libraries share no object of their own.")]
    private static void Report(string message)
    {
        lock (MessagesKey)
        {
            var earlier = AppContext.GetData(MessagesKey) as string[] ?? [];

            if (earlier.Contains(message))
            {
                return;
            }

            AppContext.SetData(MessagesKey, (string[])[.. earlier, message]);
        }

        Console.Error.WriteLine($"warning SWIM001: {message}");
    }
}
