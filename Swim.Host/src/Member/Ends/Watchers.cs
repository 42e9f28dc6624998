namespace Swim.Host;

/// <summary>
/// R14.13: keeps the connections over which other members watch this member. A member that leaves says so over these connections, so that the news arrives
/// before their end, and no watcher mistakes the leave for a crash.
/// </summary>
internal sealed class Watchers(HostedMember member) : Feature
{
    // A member usually has one watcher, and more while the tables differ. The limit also removes the connections of watchers whose machines are lost.
    private const int MaxWatchers = 4;

    private readonly List<(NodeIdentity Watcher, StreamConnection Connection)> _watches = [];

    public void Add(NodeIdentity watcher, StreamConnection connection)
    {
        _watches.RemoveAll(watch => watch.Connection.IsClosed || watch.Connection == connection);
        _watches.Add((watcher, connection));
        connection.IsKept = true;

        if (_watches.Count > MaxWatchers)
        {
            member.Close(_watches[0].Connection);
            _watches.RemoveAt(0);
        }
    }

    public override void LifeChanged(Life before, Life after)
    {
        if (after.Stage == LifeStage.Left && before.Stage != LifeStage.Left)
        {
            DueAt = 0;
        }
    }

    public override void Tick()
    {
        foreach (var (watcher, connection) in _watches)
        {
            // R16.8: where datagrams are blocked, the leave must not overtake the packets of the usual stream. No closed port is believed there.
            if (member.Snapshot.HasLeft && !connection.IsClosed && member.Paths.PassesDatagrams(watcher))
            {
                new PathPacket(member, watcher)
                {
                    Kind = MessageKind.Gossip,
                    Purpose = StreamPurpose.Copy,
                    Connection = connection,
                }.Send();
            }
        }
    }
}
