using System.Globalization;
using Microsoft.AspNetCore.Connections.Features;

namespace Swim.Yarp;

/// <summary>
/// The items of a client's connection, for one forwarded request. The items of the connection between the instances would give the request that connection's
/// rights, such as the flag of an internal network, or the login that Windows authentication has kept for an earlier client.
/// </summary>
internal sealed class ConnectionItems : IConnectionItemsFeature
{
    // Limit the number of items and the characters of each item, because the items travel in a header, whose size the owner limits.
    private const int MaxCount = 16;
    private const int MaxLength = 200;

    /// <param name="described">What <see cref="Describe"/> has returned at the first instance.</param>
    public ConnectionItems(Dictionary<string, string>? described) =>
        Items = (described ?? []).ToDictionary(item => (object)item.Key, item => ValueOf(item.Value));

    public IDictionary<object, object?> Items { get; set; }

    /// <summary>The items that have a text as key, and a short text, a Boolean or an integer as value. A letter before each value gives its type.</summary>
    public static Dictionary<string, string>? Describe(IConnectionItemsFeature? feature)
    {
        if (feature is not { Items.Count: > 0 })
        {
            return null;
        }

        var simple =
            from item in feature.Items.ToArray()
            let key = item.Key as string
            let text = TextOf(item.Value)
            where key?.Length + text?.Length <= MaxLength
            select KeyValuePair.Create(key, text);
        return simple.Take(MaxCount).ToDictionary();
    }

    private static string? TextOf(object? value) =>
        value switch
        {
            string text => $"s{text}",
            bool flag => $"b{flag}",
            int number => string.Create(CultureInfo.InvariantCulture, $"i{number}"),
            _ => null,
        };

    private static object? ValueOf(string? text) =>
        text switch
        {
            ['s', .. var rest] => rest,
            ['b', .. var rest] => rest == bool.TrueString,
            ['i', .. var rest] when int.TryParse(rest, CultureInfo.InvariantCulture, out var number) =>
                number,
            _ => null,
        };
}
