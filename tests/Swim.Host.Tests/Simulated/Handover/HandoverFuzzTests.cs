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

    [Fact]
    public void R17_8_damaged_pieces_are_refused_or_make_an_item_within_the_limits() =>
        RandomRuns.Play(1, 3, PlayPieces);

    [Fact]
    public void R18_4_no_blank_harms_a_member_or_gets_a_longer_reply() => RandomRuns.Play(1, 3, PlayBlanks);

    private static void PlayBlanks(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed) { ChecksSteps = true };
        var (member, stranger) = (cluster.Start(), cluster.Start(Defaults with { Streams = false }));

        // The value's owner takes more bytes than the owner in the blanks. A blank is a padded request for a piece of a value.
        var owner = new NodeIdentity(IPEndPoint.Parse("[fd00::1]:7946"), 1);
        SharedItem<NodeIdentity> value = new(SharedItemKind.State, "key", owner, 1, 3000, new byte[3000]);
        member.Do(() => member.Member.Instance.Adopt(value, member.Member.Runtime));
        SharedItem<NodeIdentity> notice = new(SharedItemKind.State, "key", member.Identity, 1, 5000, default);
        var valid = ItemPieces.AskFor(stranger.Member, notice, room: 300).ToArray();
        List<int> lengths = [];
        var pieces = 0;
        cluster.Tap = (_, _, datagram) => lengths.Add(datagram.Length);

        for (var count = 0; count < 300; count++)
        {
            var request = cluster.Draw(valid);
            var blank = request.Items[0];
            var bytes = blank.Content.ToArray();
            bytes = count % 2 == 0 ? bytes : [.. Damage.OfAny([bytes], cluster.Random).Take(1000)];
            request = request with
            {
                Items = [new(blank.Kind, blank.Key, blank.Owner, 1, bytes.Length, bytes)],
            };
            lengths.Clear();
            stranger.Do(() => stranger.Parts.Handovers.Sender.Send(member.Identity, 1, request));
            cluster.Run(0.05);

            Assert.InRange(lengths.Skip(1).Sum(), 1, lengths[0]);
            pieces += lengths[1] > 300 ? 1 : 0;
        }

        Assert.InRange(pieces, 50, 300);
    }

    private static void PlayPieces(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed) { ChecksSteps = true };
        var all = cluster.Form(2);
        all[1].Process.Leave();
        cluster.Run(1);
        var item = new SharedItem<NodeIdentity>(
            SharedItemKind.State,
            "key",
            all[1].Identity,
            1,
            150,
            new byte[150]
        );
        var valid = ItemPieces.Split(all[1].Member, item, room: 150, _ => { }).ToList();

        for (ulong version = 1; version <= 300; version++)
        {
            foreach (var request in valid)
            {
                var piece = request.Items[0];
                var bytes = piece.Content.ToArray();
                bytes =
                    cluster.Random.Next(2) == 0
                        ? bytes
                        : [.. Damage.OfAny([bytes], cluster.Random).Take(1000)];
                SharedItem<NodeIdentity> damaged = new(
                    piece.Kind,
                    piece.Key,
                    piece.Owner,
                    version,
                    bytes.Length,
                    bytes
                );
                all[1]
                    .Do(() =>
                        all[1]
                            .Parts.Handovers.Sender.Send(
                                all[0].Identity,
                                1,
                                request with
                                {
                                    Items = [damaged],
                                }
                            )
                    );
            }

            cluster.Run(0.01);
        }

        Assert.InRange(all[0].Process.Items.Count(one => one.Key == "key"), 10, 300);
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
            ItemComparison.Request(data, room: 256, items => Assert.InRange(items.Count(), 0, 2)),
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
