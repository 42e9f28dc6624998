using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace Swim.Yarp;

/// <summary>The content of a feature that the application has set on a connection.</summary>
/// <param name="Class">The full name of the feature's class.</param>
/// <param name="Fields">The value of each field, as a text; empty for a constant.</param>
internal sealed record CarriedFeature(string Class, Dictionary<string, string?> Fields)
{
    /// <summary>
    /// The name of the static field that holds this very object, because applications compare such features by reference; null if there is none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Constant { get; init; }
}

/// <summary>
/// Copies the features that the application's connection middleware has set, from the client's connection to a forwarded request. A feature can
/// grant a right or deny one, so hiding the features of the connection between the instances is not enough.
/// <para>
/// Only plain data is copied: an object whose fields are all <see cref="PlainValues"/>. The owner makes a copy only when its application
/// asks for a feature, and only of a loaded class that has the type for which the application asks. So a sender cannot create other objects.
/// </para>
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Trimming)]
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = Trimming)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimming)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimming)]
internal static class CarriedFeatures
{
    private const string Trimming =
        "The application uses these classes itself, and a field that was removed is never read.";

    // Limits the characters of one feature's fields, because the features travel in a header, whose size the owner limits.
    private const int MaxLength = 400;

    private static readonly ConcurrentDictionary<Type, Dictionary<string, FieldInfo>?> PlainFields = [];

    /// <summary>The features of a request's client by their names, with null for each that cannot be copied.</summary>
    public static Dictionary<string, CarriedFeature?> Describe(HttpContext context)
    {
        if (context.Features.Get<ClientConnection>() is { } forwarded)
        {
            return forwarded.Carried;
        }

        // A request of Kestrel does not list the features of its connection, but this feature is the connection itself.
        var connection = context.Features.Get<IConnectionIdFeature>() as BaseConnectionContext;
        var own = connection?.Features.Where(feature => IsOfApplication(feature.Key)) ?? [];
        return own.ToDictionary(feature => $"{feature.Key}", feature => Describe(feature.Value));
    }

    /// <summary>Recreates a feature from its content. Returns null if this instance has no such class, or if the class has other fields here.</summary>
    /// <param name="own">The same feature of the connection between the instances, if it has one.</param>
    public static object? Copy(Type feature, CarriedFeature carried, object? own = null)
    {
        if (
            (
                own is not null && $"{own.GetType()}" == carried.Class
                    ? own.GetType()
                    : FindClass(feature, carried.Class)
            )
            is not { } type
        )
        {
            return null;
        }

        if (carried.Constant is not null)
        {
            return ConstantsOf(type).FirstOrDefault(field => field.Name == carried.Constant)?.GetValue(null);
        }

        if (
            PlainFields.GetOrAdd(type, FindPlainFields) is not { } fields
            || !fields.Keys.All(carried.Fields.ContainsKey)
        )
        {
            return null;
        }

        // An equal immutable object is reused, because it may be a constant of another class that the application compares by reference.
        var isOwnEqual =
            own?.GetType() == type
            && fields.Count > 0
            && fields.All(field =>
                field.Value.IsInitOnly
                && PlainValues.TextOf(field.Value.GetValue(own)) == carried.Fields[field.Key]
            );
        return isOwnEqual ? own : Create(type, fields, carried);
    }

    private static object? Create(Type type, Dictionary<string, FieldInfo> fields, CarriedFeature carried)
    {
        try
        {
            var copy = RuntimeHelpers.GetUninitializedObject(type);

            foreach (var (name, field) in fields)
            {
                field.SetValue(copy, PlainValues.Parse(carried.Fields[name], field.FieldType));
            }

            return copy;
        }
        catch (Exception exception)
            when (exception is FormatException or OverflowException or ArgumentException)
        {
            return null;
        }
    }

    public static bool IsOfApplication(Type feature) =>
        feature.Namespace is not { } name
        || !(
            name.StartsWith("Microsoft.AspNetCore.", StringComparison.Ordinal)
            || name.StartsWith("System.", StringComparison.Ordinal)
            || name == "System"
        );

    private static IEnumerable<FieldInfo> ConstantsOf(Type type) =>
        type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(field => field.IsInitOnly && field.FieldType == type);

    private static CarriedFeature? Describe(object feature)
    {
        if (
            ConstantsOf(feature.GetType()).FirstOrDefault(field => field.GetValue(null) == feature) is
            { } constant
        )
        {
            return new($"{feature.GetType()}", []) { Constant = constant.Name };
        }

        var values = PlainFields
            .GetOrAdd(feature.GetType(), FindPlainFields)
            ?.ToDictionary(field => field.Key, field => PlainValues.TextOf(field.Value.GetValue(feature)));
        return values?.Sum(field => field.Key.Length + (field.Value?.Length ?? 0)) <= MaxLength
            ? new($"{feature.GetType()}", values)
            : null;
    }

    private static Type? FindClass(Type feature, string name)
    {
        if (name == $"{feature}")
        {
            return feature;
        }

        // Other characters could name generic arguments, whose assemblies the search would load.
        var isPlainName =
            name.Length > 0
            && name.All(letter => char.IsLetterOrDigit(letter) || letter is '.' or '+' or '_' or '<' or '>');
        return isPlainName
            ? AppDomain
                .CurrentDomain.GetAssemblies()
                .Prepend(feature.Assembly)
                .Select(assembly => assembly.GetType(name))
                .FirstOrDefault(feature.IsAssignableFrom)
            : null;
    }

    /// <summary>
    /// Returns the fields of a type, or null unless the type is plain data. No type counts as plain under Native AOT, which does not list all fields.
    /// </summary>
    private static Dictionary<string, FieldInfo>? FindPlainFields(Type type)
    {
        const BindingFlags Declared =
            BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

        if (
            !RuntimeFeature.IsDynamicCodeSupported
            || type.IsAbstract
            || type.IsArray
            || type.IsAssignableTo(typeof(IDisposable))
        )
        {
            return null;
        }

        var fields = new Dictionary<string, FieldInfo>();

        for (var level = type; level is not null; level = level.BaseType)
        {
            foreach (var field in level.GetFields(Declared))
            {
                if (!PlainValues.Includes(field.FieldType) || !fields.TryAdd(field.Name, field))
                {
                    return null;
                }
            }
        }

        return fields;
    }
}
