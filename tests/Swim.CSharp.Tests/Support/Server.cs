namespace Swim.CSharp.Tests.Support;

/// <summary>A mistake that a user can make in an identity, a codec or a broadcast handler.</summary>
public enum Mistake
{
    None,
    ComparesArrayByReference,
    EqualsIgnoresGeneration,
    HashCoversGeneration,
    AddressCoversGeneration,
    AddressIgnoresPort,
    OlderWins,
    TiesHaveNoWinner,
    GenerationsCompareAsText,
    RenewalLoses,
    RenewalChangesNothing,
    RenewalIsRandom,
    RenewalAboveOnlyReachesRival,
    CodecOmitsRegion,
    CodecWritesOneByte,
    CodecReadsInAnotherOrder,
    HandlerIsAlwaysFresh,
    HandlerTakesAnyOtherVersion,
    HandlerForgetsOwnBroadcasts,
    HandlerGivesNoKey,
    HandlerNeedsSender,
    HandlersShareState,
    KeyIgnoresName,
    OlderKeyInvalidates,
    FilterRefusesAll,
}

/// <summary>A user's identity, which has the given mistake.</summary>
internal sealed record Server(int Port, int Generation, string Region, string[] Roles, Mistake Mistake)
    : IIdentity<Server>
{
    private static int _draws;

    public bool CanRenew { get; init; } = true;

    public static Server At(int port, int generation, Mistake mistake) =>
        new(port, generation, $"region {generation % 2}", ["db"], mistake);

    public static SwimIdentityCodec<Server> CodecWith(Mistake mistake, bool canRenew = true) =>
        new(
            (writer, server) =>
            {
                writer.Write(server.Port);
                writer.Write(
                    mistake == Mistake.CodecWritesOneByte ? (byte)server.Generation : server.Generation
                );
                writer.Write(mistake == Mistake.CodecOmitsRegion ? "" : server.Region);
                writer.Write(string.Join(',', server.Roles));
            },
            reader =>
            {
                var (port, generation) = (reader.ReadInt32(), reader.ReadInt32());
                var (region, roles) = (reader.ReadString(), reader.ReadString());
                (region, roles) =
                    mistake == Mistake.CodecReadsInAnotherOrder ? (roles, region) : (region, roles);
                return new(port, generation, region, roles.Split(','), mistake) { CanRenew = canRenew };
            }
        );

    public bool Equals(Server? other) =>
        other is not null
        && (Port, Region) == (other.Port, other.Region)
        && (Generation == other.Generation || Mistake == Mistake.EqualsIgnoresGeneration)
        && (
            Mistake == Mistake.ComparesArrayByReference
                ? Roles == other.Roles
                : Roles.SequenceEqual(other.Roles)
        );

    public override int GetHashCode() => Port;

    public bool HasSameAddress(Server other) =>
        Mistake switch
        {
            Mistake.AddressCoversGeneration => Equals(other),
            Mistake.AddressIgnoresPort => true,
            _ => Port == other.Port,
        };

    public int GetAddressHashCode() =>
        Mistake == Mistake.HashCoversGeneration ? Port * 1000 + Generation : Port;

    public bool WinsAddressConflict(Server other) =>
        Mistake switch
        {
            Mistake.OlderWins => Generation < other.Generation,
            Mistake.GenerationsCompareAsText when Generation != other.Generation => string.CompareOrdinal(
                $"{Generation}",
                $"{other.Generation}"
            ) > 0,
            not Mistake.TiesHaveNoWinner when Generation == other.Generation => string.CompareOrdinal(
                Region,
                other.Region
            ) > 0,
            _ => Generation > other.Generation,
        };

    public bool TryRenew(out Server renewed)
    {
        var step = Mistake switch
        {
            Mistake.RenewalLoses => -1,
            Mistake.RenewalChangesNothing => 0,
            Mistake.RenewalIsRandom => Interlocked.Increment(ref _draws),
            _ => 1,
        };
        renewed = this with { Generation = Generation + step };
        return CanRenew;
    }

    public bool TryRenewAbove(Server rival, out Server renewed)
    {
        renewed = this with { Generation = rival.Generation };
        return Mistake == Mistake.RenewalAboveOnlyReachesRival || renewed.TryRenew(out renewed);
    }

    public override string ToString() => $"{Port}#{Generation} in {Region}";
}
