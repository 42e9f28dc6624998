namespace Swim.Host.Tests.Simulated;

/// <summary>Requests of handovers with damaged bodies, from a sender that is no member.</summary>
public sealed class HandoverFuzzTests
{
    [Fact]
    public void R18_4_no_request_harms_a_member_or_gets_a_longer_reply() => RandomRuns.Play(1, 3, Play);

    [Fact]
    public void R18_4_requests_introduce_at_most_64_members_in_a_probe_period()
    {
        var cluster = new VirtualCluster();
        var (member, stranger) = (cluster.Start(), cluster.Start());

        foreach (var port in Enumerable.Range(1, 200))
        {
            var invented = new NodeIdentity(
                IPEndPoint.Parse($"10.9.9.9:{port}"),
                stranger.Identity.Generation
            );
            var request = HandoverRequest.Status with
            {
                Records = [new(invented, 0, MemberStatus.Alive, null)],
            };
            stranger.Do(() => stranger.Parts.Handovers.Sender.Send(member.Identity, 1, request));
        }

        cluster.Run(0.1);
        Assert.Equal(64, member.Member.Snapshot.Members.Count);
    }

    private static void Play(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed) { ChecksSteps = true };
        var (member, stranger) = (cluster.Start(), cluster.Start(Defaults with { Streams = false }));
        member.SetState("lasting", 1);
        member.Do(() => member.Parts.Lifetimes.Set("brief", new byte[1], TimeSpan.FromHours(1)));
        var data = member.Member.Snapshot.Data;
        HandoverRequest[] valid =
        [
            HandoverRequest.Status,
            ItemComparison.Request(data, items => Assert.InRange(items.Count(), 0, 2)),
            AgeComparison.Request(member.Parts.Lifetimes, [.. data.Items]),
        ];
        List<int> lengths = [];
        var replies = 0;
        cluster.Tap = (_, _, datagram) => lengths.Add(datagram.Length);

        for (var count = 0; count < 300; count++)
        {
            var body = Damage.OfAny([.. valid.Select(one => one.Body.ToArray())], cluster.Random);
            var request = new HandoverRequest(
                cluster.Draw(Enum.GetValues<HandoverKind>()),
                body.AsMemory(0, Math.Min(body.Length, 9000))
            );
            lengths.Clear();
            stranger.Do(() => stranger.Parts.Handovers.Sender.Send(member.Identity, 1, request));
            member.Do(() => cluster.Draw(valid).Replied?.Invoke(body));
            cluster.Run(0.05);

            Assert.InRange(lengths.Skip(1).Sum(), 0, lengths.FirstOrDefault());
            replies += lengths.Count / 2;
        }

        Assert.InRange(replies, 100, 300);
        Assert.True(member.Member.Snapshot.TryGetState("lasting", out _));
    }
}
