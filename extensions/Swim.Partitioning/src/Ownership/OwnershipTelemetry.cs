using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The gauge and the log entry of one ownership of a running member.</summary>
internal sealed partial class OwnershipTelemetry : IDisposable
{
    private readonly ILogger _logger;
    private readonly ObservedSet<OwnershipTelemetry> _observed;
    private readonly MemberTags _tags;
    private volatile OwnershipMap _map = OwnershipMap.Empty;

    public OwnershipTelemetry(IMemberContext member, MemberFilter filter)
    {
        _logger = member.CreateLogger(member.Options!.LoggerFactory.CreateLogger<IOwnership>());
        _observed = member.Meter.GetOrAdd(CreateGauge);
        _tags = member.Meter.Tags([new("swim.ownership.filter", FilterText.Of(filter).Replace('\0', ','))]);
        _observed.Add(_tags, this);
    }

    public void Report(OwnershipMap map)
    {
        if (map != _map)
        {
            _map = map;
            Changed(_logger, map.Members.Count, map.Fingerprint);
        }
    }

    public void Dispose() => _observed.Remove(_tags);

    private static ObservedSet<OwnershipTelemetry> CreateGauge(Meter meter)
    {
        var observed = new ObservedSet<OwnershipTelemetry>();
        meter.CreateObservableGauge(
            "swim.ownership.owners",
            observed.Measure(one => one._map.Members.Count),
            "{member}",
            "The members that own keys in this member's map."
        );
        return observed;
    }

    [LoggerMessage(
        70,
        LogLevel.Information,
        "The ownership map has changed. Owners: {Owners}, fingerprint: {Fingerprint:x16}"
    )]
    private static partial void Changed(ILogger logger, int owners, ulong fingerprint);
}
