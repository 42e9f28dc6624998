namespace Swim.CSharp.Tests.Support;

internal sealed record VersionKey(byte Name, byte Version, Mistake Mistake) : IInvalidates<VersionKey>
{
    public bool Invalidates(VersionKey other) =>
        (Name == other.Name || Mistake == Mistake.KeyIgnoresName)
        && (Mistake == Mistake.OlderKeyInvalidates ? Version < other.Version : Version > other.Version);
}

/// <summary>A user's handler, which has the given mistake. A broadcast has a byte for its name, and a byte for its version.</summary>
internal sealed class VersionHandler(Mistake mistake, Dictionary<byte, byte> versions)
    : IBroadcastHandler<Server, VersionKey>
{
    public static byte[] Broadcast(int number) => [(byte)(number % 3), (byte)number];

    public BroadcastVerdict Receive(
        ReadOnlySpan<byte> data,
        bool isLocal,
        Server? sender,
        out VersionKey? key
    )
    {
        key = mistake == Mistake.HandlerGivesNoKey ? null : new(data[0], data[1], mistake);
        var known = versions.GetValueOrDefault(data[0]);
        var isFresh = mistake switch
        {
            Mistake.HandlerIsAlwaysFresh => true,
            Mistake.HandlerTakesAnyOtherVersion => data[1] != known,
            Mistake.HandlerNeedsSender => sender!.Port > 0 && data[1] > known,
            _ => data[1] > known,
        };

        if (isFresh && !(isLocal && mistake == Mistake.HandlerForgetsOwnBroadcasts))
        {
            versions[data[0]] = data[1];
        }

        return isFresh ? BroadcastVerdict.Fresh : BroadcastVerdict.Stale;
    }

    public bool ShouldAddBroadcastData(Server member) => mistake != Mistake.FilterRefusesAll;
}
