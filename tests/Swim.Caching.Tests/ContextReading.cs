using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swim.Caching.Tests;

/// <summary>Reads by the overload of .NET 11 whose factory gets the context of its entry. The suite is compiled for .NET 10, so it uses reflection.</summary>
internal static class ContextReading
{
    private static readonly MethodInfo? Overload = Array.Find(typeof(HybridCache).GetMethods(), method =>
        method.GetParameters() is [var key, var factory, _, _, _]
        && key.ParameterType == typeof(string)
        && factory.ParameterType.GenericTypeArguments is [{ Name: "HybridCacheEntryContext" }, _, _]
    );

    /// <summary><c>.ci/net11</c> sets this variable, so that the other tests check the rules for this overload too.</summary>
    public static bool IsForAllReads { get; } = Environment.GetEnvironmentVariable("SWIM_READS") == "context";

    /// <summary>Whether the calls reach the overload of Microsoft's own cache, which only its version 11 has.</summary>
    public static bool IsPassedOn =>
        RuntimeFeature.IsDynamicCodeSupported
        && typeof(HybridCacheOptions).Assembly.GetName().Version!.Major >= 11;

    public static void Require() =>
        Assert.SkipWhen(
            Overload is null && !IsForAllReads,
            "The test needs .NET 11, on which .ci/net11 runs it."
        );

    /// <summary>Reads a key by the overload with a context. The tag of the entry is the first letter of its key.</summary>
    public static Task<T> GetWithContextAsync<T>(
        this HybridCache cache,
        string key,
        Func<object, Task<T>> load,
        string[]? tags = null,
        CancellationToken cancellationToken = default
    )
    {
        Assert.NotNull(Overload);
        Func<object, CancellationToken, ValueTask<T>> factory = async (context, _) => await load(context);
        object?[] arguments = [key, factory, null, tags ?? [key[..1]], cancellationToken];
        var read = Overload
            .MakeGenericMethod(typeof(T))
            .Invoke(cache, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        return ((ValueTask<T>)read!).AsTask();
    }

    public static void Set(object context, string property, object value) =>
        context.GetType().GetProperty(property)!.SetValue(context, value);
}
