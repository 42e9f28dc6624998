using Swim.Web.DataProtection;

namespace Swim.Web.Tests.Simulated;

/// <summary>Judges key rings by what docs/logins.md promises. It keeps its own record of each ring, and does not ask a replica what that covers.</summary>
internal sealed class KeyRingHistory
{
    private readonly Dictionary<string, string> _applicationOfXml = [];
    private readonly Dictionary<
        VirtualKeyRing,
        (int Version, Dictionary<string, KeyRingEntry> Entries)
    > _seen = [];

    public int Entries => _applicationOfXml.Count;

    public void Made(VirtualKeyRing ring, KeyRingEntry entry) =>
        _applicationOfXml[entry.Xml] = ring.Application;

    /// <summary>A process forgets and alters no entry, keeps no deleted key, and has only what its own application has made.</summary>
    public void Observe(VirtualKeyRing ring)
    {
        var (version, before) = _seen.GetValueOrDefault(ring, (0, []));

        if (version == ring.Replica.Version && before.Count == ring.Replica.Entries.Length)
        {
            return;
        }

        var now = Read(ring);
        _seen[ring] = (ring.Replica.Version, now);

        foreach (var entry in before.Values.Where(one => !IsDeleted(now, one)))
        {
            Assert.True(
                now.GetValueOrDefault(entry.Name)?.Xml == entry.Xml,
                $"{ring} has forgotten or altered {entry.Name}."
            );
        }

        foreach (var entry in now.Values)
        {
            Assert.True(
                _applicationOfXml.GetValueOrDefault(entry.Xml) == ring.Application,
                $"{ring} has the foreign {entry.Name}."
            );
            Assert.True(!IsDeleted(now, entry), $"{ring} keeps the deleted {entry.Name}.");
        }
    }

    /// <summary>The name of the first of these entries that the ring lacks, without having the deletion that replaces it; null if there is none.</summary>
    public static string? FindMissing(VirtualKeyRing ring, IEnumerable<KeyRingEntry> entries)
    {
        var own = Read(ring);
        return entries.FirstOrDefault(entry => !Covers(own, entry))?.Name;
    }

    /// <summary>A process that has stopped in order has given each entry to another one, or has logged that it could not.</summary>
    public static void RequireHandOver(VirtualKeyRing ring, IEnumerable<VirtualKeyRing> others)
    {
        var rings = others.Select(Read).ToList();
        var lost = ring.Replica.Entries.FirstOrDefault(entry => !rings.Exists(other => Covers(other, entry)));
        Assert.True(
            lost is null || ring.HasLogged(104) || ring.HasLogged(105),
            $"{ring} has lost {lost?.Name} without a word."
        );
    }

    private static Dictionary<string, KeyRingEntry> Read(VirtualKeyRing ring) =>
        ring.Replica.Entries.ToDictionary(entry => entry.Name);

    private static bool Covers(Dictionary<string, KeyRingEntry> ring, KeyRingEntry entry) =>
        ring.ContainsKey(entry.Name) || IsDeleted(ring, entry);

    private static bool IsDeleted(Dictionary<string, KeyRingEntry> ring, KeyRingEntry entry) =>
        entry is { Kind: not EntryKind.Deletion, KeyId: { } id }
        && ring.ContainsKey(KeyRingEntry.NameOfDeletion(id));
}
