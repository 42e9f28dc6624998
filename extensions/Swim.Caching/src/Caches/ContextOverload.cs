using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;

namespace Swim.Caching;

/// <summary>
/// Overrides the <c>GetOrCreateAsync</c> of .NET 11 whose factory gets a <c>HybridCacheEntryContext</c>. This library cannot name that type,
/// because a reference to version 11 of Microsoft's packages would force them on every application. So it derives a class at run time, whose
/// methods only pass their arguments on. Without that class, as under Native AOT, <see cref="DeferredStore"/> keeps the guarantee.
/// </summary>
internal static class ContextOverload
{
    private const string AssemblyName = "Swim.Caching.Generated";
    private const string ContextName = "Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryContext";
    private const BindingFlags NonPublic = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Lazy<ConstructorInfo?> Derived = new(TryDerive);

    /// <inheritdoc cref="ClusterHybridCache(Backplane, IServiceProvider, Func{IServiceProvider, HybridCache})"/>
    public static ClusterHybridCache CreateCache(
        Backplane backplane,
        IServiceProvider services,
        Func<IServiceProvider, HybridCache> create
    ) =>
        Derived.Value is { } constructor
            ? (ClusterHybridCache)constructor.Invoke([backplane, services, create])
            : new ClusterHybridCache(backplane, services, create);

    private static ConstructorInfo? TryDerive()
    {
        // Version 10 of Microsoft's cache also runs on .NET 11, and has no such overload to which a call could be passed.
        if (
            !RuntimeFeature.IsDynamicCodeSupported
            || typeof(HybridCacheOptions).Assembly.GetName().Version!.Major < 11
        )
        {
            return null;
        }

        var overload = Array.Find(typeof(HybridCache).GetMethods(), method => ContextOf(method) is not null);
        return overload is null ? null : Derive(overload);
    }

    /// <summary>Returns the type of the context if the method is the overload with a context, and otherwise null.</summary>
    private static Type? ContextOf(MethodInfo method) =>
        method is { Name: nameof(HybridCache.GetOrCreateAsync), IsVirtual: true }
        && method.GetParameters() is [var key, _, var factory, _, _, _]
        && key.ParameterType == typeof(string)
        && factory.ParameterType.GenericTypeArguments is [_, { FullName: ContextName } context, _, _]
            ? context
            : null;

    [RequiresDynamicCode("It derives a class.")]
    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2060",
        Justification = "The type parameters of both methods need no members."
    )]
    private static ConstructorInfo Derive(MethodInfo overload)
    {
        var type = AssemblyBuilder
            .DefineDynamicAssembly(new AssemblyName(AssemblyName), AssemblyBuilderAccess.Run)
            .DefineDynamicModule(AssemblyName)
            .DefineType(
                $"{AssemblyName}.{nameof(ClusterHybridCache)}",
                TypeAttributes.Sealed,
                typeof(ClusterHybridCache)
            );

        var inherited = typeof(ClusterHybridCache).GetConstructors().Single();
        var constructor = type.DefineConstructor(
            MethodAttributes.Public,
            CallingConventions.Standard,
            ParametersOf(inherited)
        );
        var code = LoadArguments(constructor.GetILGenerator(), 0, inherited);
        code.Emit(OpCodes.Call, inherited);
        code.Emit(OpCodes.Ret);

        var read = typeof(ClusterHybridCache).GetMethod(
            nameof(ClusterHybridCache.ReadWithContextAsync),
            NonPublic
        )!;
        var reading = Override(type, overload);
        code = LoadArguments(reading.GetILGenerator(), 0, overload);
        code.Emit(
            OpCodes.Call,
            read.MakeGenericMethod([.. reading.GetGenericArguments(), ContextOf(overload)!])
        );
        code.Emit(OpCodes.Ret);

        // The first parameter is the cache to call. A factory that takes any object is also one that takes the context.
        var ask = typeof(ClusterHybridCache).GetMethod(
            nameof(ClusterHybridCache.AskWithContextAsync),
            NonPublic
        )!;
        var asking = Override(type, ask);
        code = LoadArguments(asking.GetILGenerator(), 1, ask);
        code.Emit(OpCodes.Callvirt, overload.MakeGenericMethod(asking.GetGenericArguments()));
        code.Emit(OpCodes.Ret);

        return type.CreateType().GetConstructors().Single();
    }

    private static MethodBuilder Override(TypeBuilder type, MethodInfo inherited)
    {
        var method = type.DefineMethod(
            inherited.Name,
            MethodAttributes.Public | MethodAttributes.Virtual | MethodAttributes.HideBySig
        );
        method.DefineGenericParameters([
            .. inherited.GetGenericArguments().Select(parameter => parameter.Name),
        ]);
        method.SetReturnType(inherited.ReturnType);
        method.SetParameters(ParametersOf(inherited));
        return method;
    }

    /// <summary>Loads the arguments of a method from the given one on. Argument 0 is the instance.</summary>
    private static ILGenerator LoadArguments(ILGenerator code, byte first, MethodBase method)
    {
        for (var argument = first; argument <= method.GetParameters().Length; argument++)
        {
            code.Emit(OpCodes.Ldarg_S, argument);
        }

        return code;
    }

    private static Type[] ParametersOf(MethodBase method) =>
        [.. method.GetParameters().Select(parameter => parameter.ParameterType)];
}
