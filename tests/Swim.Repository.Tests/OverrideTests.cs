using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Swim.Caching;
using Swim.Host;

namespace Swim.Repository.Tests;

/// <summary>
/// A class that replaces one of Microsoft's inherits each virtual method that a later .NET adds, and the default body of that method may bypass a
/// guarantee. So each inherited one is listed with its reason.
/// </summary>
public sealed class OverrideTests
{
    private const string ListPath = "tests/Swim.Repository.Tests/inherited-methods.txt";

    private const BindingFlags All = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>The bases of all classes, structs, enums and delegates.</summary>
    private static readonly Type[] Roots =
    [
        typeof(object),
        typeof(ValueType),
        typeof(Enum),
        typeof(Delegate),
        typeof(MulticastDelegate),
    ];

    [Fact]
    public void Each_virtual_method_of_a_foreign_base_is_overridden_or_listed()
    {
        var listed = Groups().SelectMany(group => group).ToHashSet();

        Offenders.AssertNone(
            from type in Classes()
            from method in Inherited(type)
            where !listed.Contains(method) && !listed.Contains($"{method.Split('.')[0]}.*")
            select $"{type.Name} inherits {method}. Override it, or add it with the reason to {ListPath}."
        );
    }

    [Fact]
    public void Each_group_of_the_list_begins_with_its_reason() =>
        Assert.All(Groups(), group => Assert.StartsWith("# ", group[0]));

    [Fact]
    public void The_check_sees_virtual_methods_and_default_methods_of_interfaces()
    {
        Assert.Contains(
            "HybridCache.RemoveAsync(IEnumerable<String>, CancellationToken)",
            Inherited(typeof(HybridCache))
        );
        Assert.Contains(
            "IChecked.Default()",
            Inherited(typeof(Checked), isForeign: type => type.IsInterface)
        );
        Assert.DoesNotContain(
            "IChecked.Replaced()",
            Inherited(typeof(Checked), isForeign: type => type.IsInterface)
        );
    }

    private static IEnumerable<string[]> Groups() =>
        RepositoryFiles
            .Read(ListPath)
            .ReplaceLineEndings("\n")
            .Trim()
            .Split("\n\n")
            .Select(group => group.Split('\n'));

    /// <summary>The classes of the libraries. For the cache, it takes the class that an application gets, which may be made at run time.</summary>
    private static IEnumerable<Type> Classes()
    {
        var services = new ServiceCollection().AddLogging();
        services.AddSwim().AddClusterCache();
        var provider = services.BuildServiceProvider();
        var cache = provider.GetRequiredService<HybridCache>().GetType();

        return Project
            .Production.Where(project => project.File.EndsWith(".csproj", StringComparison.Ordinal))
            .SelectMany(project => project.Assembly.GetTypes())
            .Where(type => !type.IsAbstract && !cache.IsSubclassOf(type))
            .Union([cache]);
    }

    private static bool IsForeign(Type type) =>
        !type.Assembly.GetName().Name!.StartsWith("Swim.", StringComparison.Ordinal) && !Roots.Contains(type);

    private static IEnumerable<string> Inherited(Type type, Func<Type, bool>? isForeign = null)
    {
        isForeign ??= IsForeign;
        var defaults = type.GetInterfaces()
            .SelectMany(contract => type.GetInterfaceMap(contract).TargetMethods)
            .Where(method => method is { DeclaringType.IsInterface: true, IsStatic: false });

        return from method in type.GetMethods(All)
                .Where(method => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly)
                .Concat(defaults)
            where
                method is { IsVirtual: true, IsFinal: false, IsAbstract: false }
                && isForeign(method.DeclaringType!)
            select Describe(method);
    }

    private static string Describe(MethodInfo method)
    {
        var parameters = method.GetParameters().Select(parameter => NameOf(parameter.ParameterType));
        return $"{method.DeclaringType!.Name.Split('`')[0]}.{method.Name}({string.Join(", ", parameters)})";
    }

    private static string NameOf(Type type) =>
        type.IsGenericType
            ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(NameOf))}>"
            : type.Name;

    private interface IChecked
    {
        void Default() { }

        void Replaced() { }
    }

    private sealed class Checked : IChecked
    {
        public void Replaced() { }
    }
}
