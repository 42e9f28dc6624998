using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;

namespace Swim.CSharp.Tests;

/// <summary>Each library has the module initializer of <c>VersionCheck.cs</c>, which runs on the thread that first uses the library.</summary>
public sealed class ModuleInitializerTests
{
    [Fact]
    public void Another_thread_can_load_an_assembly_whenever_the_initializer_needs_one()
    {
        var context = new InterruptingContext();
        var library = context.LoadFromAssemblyPath(typeof(SwimSnapshot<>).Assembly.Location);
        RuntimeHelpers.RunModuleConstructor(library.ManifestModule.ModuleHandle);
        context.Unload();

        Assert.NotEqual(0, context.Interruptions);
        Assert.Null(context.BlockedAt);
    }

    /// <summary>
    /// A load context that lets another thread load an assembly before each of the library's loads, and records where that thread was blocked.
    /// </summary>
    private sealed class InterruptingContext() : AssemblyLoadContext(isCollectible: true)
    {
        public int Interruptions { get; private set; }

        public string? BlockedAt { get; private set; }

        protected override Assembly? Load(AssemblyName assemblyName)
        {
            if (BlockedAt is null)
            {
                var other = new Thread(LoadAnyAssembly) { IsBackground = true };
                other.Start();
                BlockedAt = other.Join(Deadline.Generous) ? null : assemblyName.Name;
                Interruptions++;
            }

            return null;
        }

        private static void LoadAnyAssembly()
        {
            var context = new AssemblyLoadContext(name: null, isCollectible: true);
            context.LoadFromAssemblyPath(typeof(Deadline).Assembly.Location);
            context.Unload();
        }
    }
}
