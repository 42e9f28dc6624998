using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Swim.Web.DataProtection;

/// <summary>The repository that Data Protection's key manager reads and changes. Reading never waits for other instances.</summary>
internal sealed class SwimXmlRepository(KeyRingStore store, KeyRingWaits waits) : IDeletableXmlRepository
{
    public IReadOnlyCollection<XElement> GetAllElements()
    {
        // The keys of the other instances are enough to answer requests, which a database that hangs must not hold up.
        if (!store.HasKeysOfPeers)
        {
            store.Former?.ReadOnce();
        }

        return
        [
            .. store.Replica.Entries.Where(one => one.Kind != EntryKind.Deletion).Select(FutureKeys.Show),
        ];
    }

    public void StoreElement(XElement element, string friendlyName)
    {
        ArgumentNullException.ThrowIfNull(element);
        var entry = KeyRingEntry.From(element)
            ?? throw new ArgumentException(
                $"The element must have its id and dates, and at most {KeyRingEntry.MaxLength} characters and {KeyRingEntry.MaxDepth} levels.",
                nameof(element)
            );

        // Data Protection creates a key whenever it has no usable key. Before the revocation date, each request would add another revoked key.
        var known = store.Replica.Entries;
        var date = KeyRingEntry.RevokedBefore(known);

        if (entry.Kind == EntryKind.Key && entry.Date < date)
        {
            throw new InvalidOperationException(
                $"No Data Protection key can be made before {date:u}, because all keys up to that time are revoked. Check the clocks."
            );
        }

        KeyRingEntry[] entries =
            entry.Kind == EntryKind.RevocationOfAll ? [entry, .. FutureKeys.RevocationsOf(known)] : [entry];
        store.Former?.Save(entries);
        Add(entries);
    }

    /// <summary>
    /// Deletes the chosen keys at all instances. A revocation is deleted only together with its key, because an unreachable instance may still have a
    /// key that is missing here.
    /// </summary>
    public bool DeleteElements(Action<IReadOnlyCollection<IDeletableElement>> chooseElements)
    {
        ArgumentNullException.ThrowIfNull(chooseElements);
        var candidates = store
            .Replica.Entries.Where(entry => entry.Kind != EntryKind.Deletion)
            .Select(entry => new Candidate(entry))
            .ToList();
        chooseElements(candidates);

        Add([
            .. candidates
                .Where(one => one.DeletionOrder is not null && one.Entry.Kind == EntryKind.Key)
                .Select(one => KeyRingEntry.DeletionOf(one.Entry.KeyId!.Value)),
        ]);
        return true;
    }

    private void Add(KeyRingEntry[] entries)
    {
        store.Add(entries);

        if (!entries.All(store.Replica.Covers))
        {
            throw new InvalidOperationException(KeyRingStore.FullRing);
        }

        waits.ForConfirmations();
    }

    private sealed class Candidate(KeyRingEntry entry) : IDeletableElement
    {
        public KeyRingEntry Entry => entry;

        public XElement Element { get; } = entry.ToElement();

        public int? DeletionOrder { get; set; }
    }
}
