namespace Swim.Compatibility.Tests.Mixed;

/// <summary>R14.7 to R14.9 among members of the first release, which do not have them.</summary>
[Collection(nameof(MixedClusters))]
public sealed class MostCrashTests
{
    private const int Members = 12;
    private const int Survivors = 4;

    [Fact]
    public void Survivors_know_no_later_that_most_crashed_if_some_of_them_are_updated()
    {
        var before = MedianTime(updated: 0);
        Assert.All([1, 2, 3], updated => Assert.InRange(MedianTime(updated), TimeSpan.Zero, before));
        Assert.InRange(MedianTime(Survivors), TimeSpan.Zero, before / 3);
    }

    [Fact]
    public void An_updated_member_that_was_alone_is_soon_back_among_those_of_the_release()
    {
        var (network, members) = Start(updated: 1, randomSeed: 1);
        network.Apart.Add(members[0].EndPoint);
        network.Run(TimeSpan.FromSeconds(25));
        Assert.Equal(0, ActiveOthers(members[0]));

        network.Apart.Clear();
        Assert.True(network.RunUntil(() => KnowJustEachOther(members), TimeSpan.FromSeconds(5)));
        Assert.Null(network.Refusal);
    }

    private static TimeSpan MedianTime(int updated) =>
        Enumerable
            .Range(1, 11)
            .Select(randomSeed => TimeUntilKnown(updated, randomSeed))
            .Order()
            .ElementAt(5);

    private static TimeSpan TimeUntilKnown(int updated, int randomSeed)
    {
        var (network, members) = Start(updated, randomSeed);
        var crashedAt = network.Now;
        Array.ForEach(members[Survivors..], member => member.IsGone = true);
        Assert.True(network.RunUntil(() => KnowJustEachOther(members[..Survivors]), TimeSpan.FromMinutes(5)));
        return network.Now - crashedAt;
    }

    private static (VirtualNetwork Network, VirtualMember[] Members) Start(int updated, int randomSeed)
    {
        var random = new Random(randomSeed);
        var network = new VirtualNetwork(random);
        var members = new VirtualMember[Members];

        for (var index = 0; index < Members; index++)
        {
            var program = index < updated ? ReleasedProgram.Today : Release.All[0].WithOwnLibraries;
            var endPoint = new IPEndPoint(IPAddress.Loopback, index + 1);
            members[index] = new VirtualMember(
                program.Loaded,
                endPoint,
                1,
                (ulong)random.NextInt64(),
                network
            );
            network.Add(members[index]);
        }

        Array.ForEach(members[1..], member => member.Announce(members[0].EndPoint));
        network.Run(TimeSpan.FromSeconds(20));
        Assert.True(KnowJustEachOther(members));
        return (network, members);
    }

    private static bool KnowJustEachOther(VirtualMember[] members) =>
        members.All(member => ActiveOthers(member) == members.Length - 1);

    private static int ActiveOthers(VirtualMember member) =>
        member.Others().Count(other => other.Value != "Down");
}
