using Microsoft.AspNetCore.Components.Server.Circuits;
using Swim.Web.Presence;

namespace Swim.Web;

/// <summary>
/// The presence of a circuit of Blazor Server, which a component injects to set its data and its groups. The circuit keeps both when its
/// browser reconnects.
/// </summary>
/// <remarks>It has no effect during prerendering, outside of a circuit, or for an anonymous user.</remarks>
public sealed class SwimCircuitPresence : ISwimPresenceConnection
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, string?> _groups = new(StringComparer.Ordinal);
    private ISwimPresenceConnection? _connection;
    private string? _data;

    internal SwimCircuitPresence() { }

    /// <inheritdoc/>
    public void SetData(string? data)
    {
        PresenceLimits.RequireData(data);
        using var scope = _lock.EnterScope();
        _connection?.SetData(data);
        _data = data;
    }

    /// <inheritdoc/>
    public void Join(string group, string? data = null)
    {
        PresenceLimits.RequireName(group);
        PresenceLimits.RequireData(data);
        using var scope = _lock.EnterScope();

        if (!_groups.ContainsKey(group))
        {
            PresenceLimits.RequireRoomForGroup(_groups.Count);
        }

        _connection?.Join(group, data);
        _groups[group] = data;
    }

    /// <inheritdoc/>
    public void Leave(string group)
    {
        PresenceLimits.RequireName(group);
        using var scope = _lock.EnterScope();
        _connection?.Leave(group);
        _groups.Remove(group);
    }

    /// <summary>
    /// Moves the circuit's data and groups to a new connection. The previous connection leaves the groups, because it may stay open until its
    /// timeout, and would miss a later <see cref="Leave"/>. Its data is cleared only after a new connection has the data, because the user would
    /// otherwise have no data in between, or during the leave delay.
    /// </summary>
    private void MoveTo(ISwimPresenceConnection? connection)
    {
        using var scope = _lock.EnterScope();
        connection?.SetData(_data);

        if (connection is not null && connection != _connection)
        {
            _connection?.SetData(null);
        }

        foreach (var group in _groups.Keys)
        {
            _connection?.Leave(group);
        }

        _connection = connection;

        foreach (var (group, data) in _groups)
        {
            connection?.Join(group, data);
        }
    }

    /// <summary>Follows the connections of a circuit.</summary>
    internal sealed class Handler(SwimCircuitPresence circuitPresence, ClusterPresence presence)
        : CircuitHandler
    {
        public override Task OnConnectionUpAsync(Circuit circuit, CancellationToken cancellationToken)
        {
            try
            {
                circuitPresence.MoveTo(PresenceHubFilter.CurrentOfBlazor);
            }
            catch (InvalidOperationException exception)
            {
                // An exception would end the circuit.
                presence.Telemetry.NotTracked(exception.Message);
            }

            return Task.CompletedTask;
        }

        public override Task OnCircuitClosedAsync(Circuit circuit, CancellationToken cancellationToken)
        {
            circuitPresence.MoveTo(null);
            return Task.CompletedTask;
        }
    }
}
