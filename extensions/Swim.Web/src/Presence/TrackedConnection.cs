using Swim.Host;

namespace Swim.Web.Presence;

/// <summary>One connection and its shares in the entries of this instance. The lock of the extension guards its fields.</summary>
internal sealed class TrackedConnection : ISwimPresenceHandle
{
    private readonly ExtensionDriver<PresenceExtension> _driver;
    private readonly string _user;
    private LinkedListNode<EntryShare>? _online;
    private Dictionary<string, LinkedListNode<EntryShare>>? _groups;

    public TrackedConnection(
        ExtensionDriver<PresenceExtension> driver,
        string user,
        string? data,
        Action? close
    )
    {
        _driver = driver;
        _user = user;
        using var scope = driver.Enter();
        _online = scope.Extension.Own.Add(PresenceTable.Online, user, data, close);
        scope.Extension.Plan();
    }

    public void SetData(string? data)
    {
        PresenceLimits.RequireData(data);
        Change(own => own.SetData(_online!, data));
    }

    public void Join(string group, string? data = null)
    {
        PresenceLimits.RequireName(group);
        PresenceLimits.RequireData(data);
        Change(own =>
        {
            _groups ??= new(StringComparer.Ordinal);

            if (_groups.TryGetValue(group, out var share))
            {
                own.SetData(share, data);
            }
            else
            {
                PresenceLimits.RequireRoomForGroup(_groups.Count);
                _groups.Add(group, own.Add(group, _user, data, close: null));
            }
        });
    }

    public void Leave(string group)
    {
        PresenceLimits.RequireName(group);
        Change(own =>
        {
            if (_groups is not null && _groups.Remove(group, out var share))
            {
                own.Remove(share);
            }
        });
    }

    /// <summary>Ends the connection. The groups are left first, so that a reader sees a user leave the groups before the user goes offline.</summary>
    public void Dispose() =>
        Change(own =>
        {
            foreach (var share in _groups?.Values.AsEnumerable() ?? [])
            {
                own.Remove(share);
            }

            own.Remove(_online!);
            _online = null;
            _groups = null;
        });

    private void Change(Action<OwnEntries> change)
    {
        using var scope = _driver.Enter();

        if (_online is not null)
        {
            change(scope.Extension.Own);
            scope.Extension.Plan();
        }
    }
}
