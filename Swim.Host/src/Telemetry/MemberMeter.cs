using System.Diagnostics.Metrics;

namespace Swim.Host;

/// <summary>The meter <c>Swim</c> as the messenger and the extensions of one member use it. Any thread may use it.</summary>
internal sealed class MemberMeter(IMeterFactory? factory, string? nodeName)
{
    private volatile SwimMeter _meter = SwimMeter.Of(factory);

    public SwimMeter Shared => _meter;

    /// <summary>The value of <c>swim.node.name</c>; null for none.</summary>
    public string? NodeName { get; private set; } = nodeName;

    /// <summary>Switches to the meter and the name of the started member, because code may have given the member its own.</summary>
    public void UseOptions(IMeterFactory? meters, string? name)
    {
        _meter = SwimMeter.Of(meters);
        NodeName = name;
    }

    /// <inheritdoc cref="SwimMeter.GetOrAdd"/>
    public T GetOrAdd<T>(Func<Meter, T> create)
        where T : class => _meter.GetOrAdd(create);

    /// <summary>Returns the attributes of a measurement, which are the given attributes and the name of the node.</summary>
    public MemberTags Tags(params KeyValuePair<string, object?>[] own) => new(this, own);
}

/// <summary>Attributes that end with <c>swim.node.name</c>, if the member has such a name. Reading them allocates nothing.</summary>
internal sealed class MemberTags(MemberMeter meter, KeyValuePair<string, object?>[] own)
{
    private Named _named = new(null, own);

    public KeyValuePair<string, object?>[] All
    {
        get
        {
            var named = _named;
            var name = meter.NodeName;

            if (named.Name != name)
            {
                named = new Named(name, name is null ? own : [.. own, new("swim.node.name", name)]);
                _named = named;
            }

            return named.Tags;
        }
    }

    private sealed record Named(string? Name, KeyValuePair<string, object?>[] Tags);
}
