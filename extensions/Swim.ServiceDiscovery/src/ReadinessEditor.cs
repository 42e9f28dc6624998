using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>Writes <see cref="ReadinessTags"/> into the tags of a member, and leaves the application's own tags of the same names alone.</summary>
internal sealed class ReadinessEditor
{
    private readonly Lock _lock = new();

    // The tags that this editor has written. An application can pass back tags that it has read, and only this set tells them from its own tags.
    private readonly HashSet<KeyValuePair<string, string>> _written = [];

    /// <param name="failing">The names of the failing checks; null if the member is ready.</param>
    public TagEditor For(string? failing) => tags => Edit(tags, failing);

    private void Edit(Dictionary<string, string> tags, string? failing)
    {
        lock (_lock)
        {
            foreach (var handedBack in tags.Where(_written.Contains).ToList())
            {
                tags.Remove(handedBack.Key);
            }

            if (failing is not null)
            {
                // A check can have a name such as "off", which callers would read as "not-ready is off", that is, as ready.
                var isUsable =
                    !tags.ContainsKey(ReadinessTags.NotReadyTag) && !ReadinessTags.IsDenial(failing);
                var key = isUsable ? ReadinessTags.NotReadyTag : ReadinessTags.ReservedNotReadyTag;
                tags[key] = failing;
                _written.Add(new(key, failing));
            }
        }
    }
}
