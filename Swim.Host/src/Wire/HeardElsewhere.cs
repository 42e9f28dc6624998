namespace Swim.Host;

/// <summary>The last few members whose datagrams came from another address than they name, for some seconds.</summary>
internal sealed class HeardElsewhere(TimeProvider clock)
{
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(3);

    private readonly (NodeIdentity Member, long At)[] _heard = new (NodeIdentity, long)[32];
    private int _next;

    public void Add(NodeIdentity member)
    {
        _heard[_next] = (member, clock.GetTimestamp());
        _next = (_next + 1) % _heard.Length;
    }

    public bool Contains(NodeIdentity member) =>
        Array.Exists(_heard, heard => heard.Member == member && clock.GetElapsedTime(heard.At) < Memory);
}
