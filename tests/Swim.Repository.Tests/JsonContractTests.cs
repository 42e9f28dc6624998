using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Repository.Tests;

/// <summary>
/// System.Text.Json can write each public value of each package. The check follows the serializer's contracts, so it needs no instance and
/// sees a new type or property by itself.
/// </summary>
public sealed class JsonContractTests
{
    // The types that are not values. They run or hold something, and a program serializes only the values that they return.
    private static readonly string[] NoValues =
    [
        "ISwimBuilder",
        "ISwimCluster",
        "JobLock",
        "SwimInstance`1",
        "SwimNode",
    ];

    // Classes of .NET that cannot be serialized. The types that derive from them are not checked.
    private static readonly Type[] ForeignKinds =
    [
        typeof(Attribute),
        typeof(Delegate),
        typeof(Exception),
        typeof(JsonConverter),
    ];

    private static readonly Type[] Types =
    [
        .. from project in Project.Production
        where project.Name != "Swim.Core" && !project.File.StartsWith("tools", StringComparison.Ordinal)
        from type in project.Assembly.GetExportedTypes()
        select type,
        .. PublicSurface.Vocabulary,
    ];

    [Theory, InlineData(JsonSerializerDefaults.General), InlineData(JsonSerializerDefaults.Web)]
    public void Every_public_value_can_be_written(JsonSerializerDefaults defaults)
    {
        Assert.True(Types.Length > 150);
        Offenders.AssertNone(
            Types
                .Where(type => !NoValues.Contains(type.Name))
                .SelectMany(type => Faults(type, OptionsOf(defaults)))
        );
    }

    [Fact]
    public void Each_exemption_is_needed() =>
        Offenders.AssertNone(
            NoValues.Except(
                Types
                    .Where(type => Faults(type, JsonSerializerOptions.Default).Any())
                    .Select(type => type.Name)
            )
        );

    [Theory]
    [InlineData(typeof(List<IPEndPoint>))]
    [InlineData(typeof(IPNetwork?))]
    [InlineData(typeof(Tuple<CancellationToken>))]
    [InlineData(typeof(Dictionary<string, Action>))]
    [InlineData(typeof(Dictionary<SwimConfig, int>))]
    [InlineData(typeof(DirectoryInfo))]
    [InlineData(typeof(Tuple<Memory<char>, Type>))]
    public void The_check_sees_what_the_serializer_refuses(Type type) =>
        Assert.NotEmpty(Faults(type, JsonSerializerOptions.Default));

    private static JsonSerializerOptions OptionsOf(JsonSerializerDefaults defaults) =>
        defaults == JsonSerializerDefaults.Web ? JsonSerializerOptions.Web : JsonSerializerOptions.Default;

    // Returns why a type cannot be serialized. A generic interface is skipped, because it is a contract for the program's own types.
    private static IEnumerable<string> Faults(Type type, JsonSerializerOptions options) =>
        ForeignKinds.Any(type.IsSubclassOf)
        || type
            is { IsAbstract: true, IsSealed: true }
                or { IsInterface: true, IsGenericTypeDefinition: true }
            ? []
            : Faults(
                type.IsGenericTypeDefinition ? type.MakeGenericType(typeof(NodeIdentity)) : type,
                type.Name,
                [],
                options
            );

    private static IEnumerable<string> Faults(
        Type type,
        string path,
        Type[] outer,
        JsonSerializerOptions options
    )
    {
        type = Nullable.GetUnderlyingType(type) ?? type;

        if (outer.Contains(type))
        {
            return [$"{path} leads back to {type.Name}."];
        }

        var contract = options.GetTypeInfo(type);

        // An IPAddress throws in one of its properties, whichever its family is.
        if (
            type == typeof(IPAddress)
            || contract.Converter.GetType().Name.StartsWith("Unsupported", StringComparison.Ordinal)
        )
        {
            return [$"{path} is a {type.Name}, which cannot be written."];
        }

        if (contract.KeyType is { } key && options.GetTypeInfo(key).Kind != JsonTypeInfoKind.None)
        {
            return [$"{path} has keys that cannot be written."];
        }

        return contract.ElementType is { } element
            ? Faults(element, $"{path}[]", [.. outer, type], options)
            : contract
                .Properties.Where(property => property is { Get: not null, CustomConverter: null })
                .SelectMany(property =>
                    Faults(property.PropertyType, $"{path}.{property.Name}", [.. outer, type], options)
                );
    }
}
