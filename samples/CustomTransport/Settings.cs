using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;
using Swim;

namespace CustomTransport;

/// <summary>One version of a setting. It replaces an older version that is still waiting to be sent.</summary>
internal sealed record Setting(string Name, int Version, string Value) : IInvalidates<Setting>
{
    public bool Invalidates(Setting other) => Name == other.Name && Version > other.Version;
}

/// <summary>One member's copy of the settings. A broadcast has the number of its format, a version, and the text NAME=VALUE.</summary>
internal sealed class Settings : IBroadcastHandler<Peer, Setting>
{
    private const byte Format = 1;
    private const int HeadSize = 1 + sizeof(int);

    private readonly ConcurrentDictionary<string, Setting> _settings = [];

    /// <summary>Returns the latest value of a setting, or null. Any thread may read it.</summary>
    public string? this[string name] => _settings.GetValueOrDefault(name)?.Value;

    public static byte[] Encode(Setting setting)
    {
        byte[] data = [.. new byte[HeadSize], .. Encoding.UTF8.GetBytes($"{setting.Name}={setting.Value}")];
        data[0] = Format;
        BinaryPrimitives.WriteInt32BigEndian(data.AsSpan(1), setting.Version);
        return data;
    }

    public BroadcastVerdict Receive(ReadOnlySpan<byte> data, bool isLocal, Peer? sender, out Setting? key)
    {
        key = null;

        // A later release may send another format. Invalid would also discard the broadcasts behind it in the packet.
        if (data[0] != Format)
        {
            return BroadcastVerdict.Stale;
        }

        if (
            data.Length < HeadSize
            || Encoding.UTF8.GetString(data[HeadSize..]).Split('=', 2) is not [var name, var value]
        )
        {
            return BroadcastVerdict.Invalid;
        }

        var setting = new Setting(name, BinaryPrimitives.ReadInt32BigEndian(data[1..]), value);

        // Gossip repeats each broadcast, and it ends only because the members call the repetitions stale.
        if (_settings.TryGetValue(name, out var known) && !setting.Invalidates(known))
        {
            return BroadcastVerdict.Stale;
        }

        key = _settings[name] = setting;
        return BroadcastVerdict.Fresh;
    }
}
