using System.Buffers.Binary;
using Swim.Core;

namespace Swim;

/// <summary>
/// R17.11: converts the age of an event between its form in memory and its form in a packet. In a packet, the age is an extra item that follows the event.
/// The extra item has the form of an answer with version 0, which no event has.
/// </summary>
internal static class AgeItems
{
    /// <summary>Returns the items, and after each item that carries an age, an extra item with the current age.</summary>
    public static SharedItem<TIdentity>[] Expand<TIdentity>(
        ReadOnlySpan<SharedItem<TIdentity>> items,
        HostView host
    )
    {
        var expanded = new List<SharedItem<TIdentity>>(items.Length);

        foreach (var item in items)
        {
            expanded.Add(item);

            if (item.CarriesAge)
            {
                var age = new byte[EventAgeModule.Size];
                BinaryPrimitives.WriteUInt32LittleEndian(
                    age,
                    uint.CreateSaturating(item.Age!.At(host.Uptime()))
                );
                expanded.Add(new(SharedItemKind.Answer, EventAgeModule.Key, item.Owner, 0, age.Length, age));
            }
        }

        return [.. expanded];
    }

    /// <summary>Merges each age item of a packet into the item before it. An event without an age item gets the age zero.</summary>
    public static IEnumerable<SharedItem<TIdentity>> Fold<TIdentity>(
        List<SharedItem<TIdentity>> items,
        HostView host
    )
    {
        for (var index = 0; index < items.Count; index++)
        {
            var item = items[index];

            if (index + 1 < items.Count && IsAgeOf(item, items[index + 1]))
            {
                var age = BinaryPrimitives.ReadUInt32LittleEndian(items[++index].Content.Span);
                item = item.WithAge(host.AgeOf(age));
            }
            else if (item.Kind == SharedItemKind.Event)
            {
                item = item.WithAge(host.AgeOf(0)).Carrying(age: false);
            }

            yield return item;
        }
    }

    /// <summary>
    /// Whether the next item is the age of this item. The owners must be equal, because the core computes the size of an age from the item's owner (R18.4).
    /// </summary>
    private static bool IsAgeOf<TIdentity>(SharedItem<TIdentity> item, SharedItem<TIdentity> next) =>
        item.Kind is SharedItemKind.Event or SharedItemKind.Answer
        && next
            is { Kind: SharedItemKind.Answer, Key: EventAgeModule.Key, Content.Length: EventAgeModule.Size }
        && EqualityComparer<TIdentity>.Default.Equals(item.Owner, next.Owner);
}
