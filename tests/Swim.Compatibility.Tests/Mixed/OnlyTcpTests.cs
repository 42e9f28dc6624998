namespace Swim.Compatibility.Tests.Mixed;

/// <summary>R16.8: members of two releases between which no datagram gets through.</summary>
[Collection(nameof(MixedClusters))]
public sealed class OnlyTcpTests
{
    public static TheoryData<string> Versions => Release.MixedVersions;

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_member_joins_through_a_released_seed_which_refuses_nothing(string version)
    {
        using var folder = new Folder();
        var keys = folder["keys"];
        await File.WriteAllTextAsync(keys, Swim.Host.SwimKey.Create().Reveal(), Deadline.Token);
        await using var first = await Place.CreateAsync(1, keys, loss: 1);
        await using var second = await Place.CreateAsync(2, keys, loss: 1);

        await using var seed = new MemberProcess(
            Release.Of(version).WithOwnLibraries,
            $"{first.EndPoint}",
            first.Name,
            keys
        );
        first.PassOnTo(await seed.StartedAsync());
        await using var node = new MemberProcess(
            ReleasedProgram.Today,
            $"{second.EndPoint}",
            second.Name,
            keys,
            $"{first.EndPoint}"
        );
        second.PassOnTo(await node.StartedAsync());

        var watch = Stopwatch.StartNew();
        using var glance = new PeriodicTimer(TimeSpan.FromMilliseconds(100));

        foreach (var member in new[] { node, seed })
        {
            while (await member.LookAsync() is { Members.Count: < 2 } view)
            {
                Assert.True(watch.Elapsed < Deadline.Generous, $"not in time: {view}");
                await glance.WaitForNextTickAsync(Deadline.Token);
            }

            Assert.Equal(0, (await member.LookAsync()).Refused.Values.Sum());
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"joined in {watch.ElapsedMilliseconds} ms");
    }
}
