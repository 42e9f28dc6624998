using System.Net;

namespace Swim.Host.Tests.Simulated;

/// <summary>What callers, clocks and slow steps do that a member may not expect.</summary>
public sealed class SurpriseTests
{
    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void Tags_are_told_if_the_dictionary_of_the_options_is_changed_and_handed_in_again()
    {
        var tags = new Dictionary<string, string> { ["zone"] = "a" };
        var all = _cluster.Form(2, Defaults with { Tags = tags });
        tags["zone"] = "b";
        all[0].Tag(("zone", "b"));
        _cluster.Run(5);
        Assert.Equal(tags, all[1].Member.Snapshot.GetMetadata(all[0].Identity).Tags);
    }

    [Fact]
    public void The_longest_tags_that_the_options_accept_fill_the_metadata_to_its_last_byte()
    {
        var options = With(SharedItem.MaxLength - MemberTraits.MaxSize - 29);
        options.Validate();
        Assert.Throws<ArgumentException>(With(SharedItem.MaxLength - MemberTraits.MaxSize - 28).Validate);
        var said = MetadataFormat.Encode(
            "né",
            options.Tags,
            Guid.Empty,
            KeyClaim.None,
            [],
            "tags",
            new(RankedAs: 2)
        );
        Assert.Equal(SharedItem.MaxLength, said.Length);
        Assert.Equal(options.Tags, MetadataFormat.Decode(said).Tags);

        static SwimNodeOptions With(int length) =>
            Defaults with
            {
                Name = "né",
                Tags = new Dictionary<string, string> { ["a"] = new('x', length) },
            };
    }

    [Fact]
    public void A_slow_timer_does_not_shorten_the_waits_that_the_next_ones_begin()
    {
        var member = _cluster.Form(2)[0].Member;
        var now = new Moment(member.Clock.Now + TicksOf(3), member.Clock.GetUtcNow().AddSeconds(3));
        List<long> seen = [];
        member.Tick(now, Later);
        Assert.True(seen.Count > 1);
        Assert.Distinct(seen);

        Moment Later()
        {
            seen.Add(member.Clock.Now);
            return now = new(now.Ticks + TicksOf(0.1), now.TimeOfDay.AddSeconds(0.1));
        }
    }

    [Fact]
    public void A_member_that_stays_down_is_still_noticed_after_the_clock_was_set_back()
    {
        var seed = _cluster.Start();
        _cluster.Start(Defaults with { AdvertiseEndPoint = IPEndPoint.Parse("10.9.9.9:7946") }, seed);
        _cluster.Within(60, () => seed.Hint(SwimHintKind.WrongAddress) is not null);
        seed.ClockError = TimeSpan.FromHours(-1);
        _cluster.Run(300);
        Assert.Contains(seed.Parts.Diagnosis.Evidence.Read(), piece =>
            piece.Kind == EvidenceKind.SpokeWhileDown && piece.Time < Midnight
        );
    }

    [Fact]
    public void A_lost_link_is_explained_in_the_words_of_its_hint()
    {
        var all = _cluster.Form(3);
        _cluster.Network.Cut([1], [2]);
        _cluster.Within(60, () => all[0].Hint(SwimHintKind.LostLink) is not null);
        var why = SwimExplanation.Of(all[1].EndPoint, all[0].Parts.Diagnosis.Evidence.Read(), all[0].Hints);
        Assert.Equal(why.Summary, Assert.Single(why.Hints).Text);
    }

    [Fact]
    public void Evidence_from_elsewhere_is_explained_even_if_its_witnesses_are_missing()
    {
        var (one, other) = (_cluster.Start().Identity, _cluster.Start().Identity);
        SwimEvidence[] evidence = [.. Enum.GetValues<EvidenceKind>().Select(Piece)];
        Assert.NotEmpty(SwimExplanation.Of(other.EndPoint, evidence).Steps);
        Assert.NotNull(SwimExplanation.Of(one.EndPoint, evidence).Summary);

        SwimEvidence Piece(EvidenceKind kind) =>
            new(Midnight, one, kind, other, other, 0, 0, [], [], 2, default, true);
    }
}
