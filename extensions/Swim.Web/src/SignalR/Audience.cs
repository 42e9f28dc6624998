using System.IO.Hashing;
using Swim.Host;

namespace Swim.Web.SignalR;

/// <summary>What the name of an <see cref="Audience"/> means. The numbers are part of frames and of routes.</summary>
internal enum AudienceKind : byte
{
    All = 0,
    Group = 1,
    User = 2,
    Connection = 3,

    /// <summary>The connections that speak a hub protocol. A sender serializes a message only for the protocols that are in use.</summary>
    Protocol = 4,
}

/// <summary>A set of connections of one hub, to which a message can be addressed.</summary>
internal readonly record struct Audience(AudienceKind Kind, string Name)
{
    private const int MaxStackBytes = 512;

    public static Audience All => new(AudienceKind.All, "");

    /// <summary>
    /// Returns this audience's route: the hash by which an instance tells the others that it has connections in the audience. Two audiences with the
    /// same route cost only a needless message, because a frame carries the names themselves.
    /// </summary>
    public ulong RouteIn(string hub)
    {
        var writer = new FieldWriter(stackalloc byte[MaxStackBytes]);
        writer.WriteNumber((byte)Kind);
        writer.WriteUtf16(hub);
        writer.WriteUtf16(Name);
        return XxHash3.HashToUInt64(writer.Written);
    }
}
