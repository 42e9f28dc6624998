using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>Writes <see cref="ReadinessTags"/> into the tags of a member, and leaves the application's own tags of the same names alone.</summary>
internal sealed class ReadinessEditor
{
    private readonly Lock _lock = new();

    // The tags that this editor has written. An application can pass back tags that it has read, and only this set tells them from its own tags.
    private readonly HashSet<KeyValuePair<string, string>> _written = [];

    public TagEditor For(ReadinessTags readiness) => tags => Edit(tags, readiness);

    private void Edit(Dictionary<string, string> tags, ReadinessTags readiness)
    {
        lock (_lock)
        {
            foreach (var handedBack in tags.Where(_written.Contains).ToList())
            {
                tags.Remove(handedBack.Key);
            }

            if (readiness.Failing is { } failing)
            {
                // A check can have a name such as "off", which callers would read as "not-ready is off", that is, as ready.
                var isUsable =
                    !tags.ContainsKey(ReadinessTags.NotReadyTag) && !ReadinessTags.IsDenial(failing);
                Write(
                    tags,
                    isUsable ? ReadinessTags.NotReadyTag : ReadinessTags.ReservedNotReadyTag,
                    failing
                );
            }

            foreach (var service in readiness.Standby)
            {
                var standby = ServiceName.ToStandbyTag(service);

                if (!tags.ContainsKey(standby) && tags.Remove(ServiceName.ToTag(service), out var addresses))
                {
                    Write(tags, standby, addresses);
                }
            }
        }
    }

    private void Write(Dictionary<string, string> tags, string key, string value)
    {
        tags[key] = value;
        _written.Add(new(key, value));
    }
}
