using System.Net;
using Microsoft.Extensions.Time.Testing;
using Swim.Host.Telemetry;

namespace Swim.Host.Tests.Hints;

/// <summary>What a member says of its troubles, from what its loop learns, in virtual time.</summary>
public sealed class HintTests : IDisposable
{
    private static readonly NodeIdentity Other = Member("10.0.0.2:7946");

    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly TestLog _log = new();
    private readonly NodeTelemetry _telemetry;
    private readonly NodeHints _hints;
    private NodeIdentity _self = Member("10.0.0.1:7946");

    public HintTests()
    {
        _telemetry = new NodeTelemetry(null, null, _clock);
        _hints = new NodeHints(() => _self, IPEndPoint.Parse("0.0.0.0:7946"), _telemetry, _clock, _log);
    }

    public void Dispose() => _telemetry.Dispose();

    [Fact]
    public void Seeds_that_do_not_answer_five_times_are_named_until_this_member_knows_another()
    {
        Ask(4);
        Assert.Empty(_hints.Current);
        Ask(2);
        AssertHint(
            SwimHintKind.NoAnswer,
            "No seed answers (10.0.0.2:7946).",
            "at 10.0.0.1:7946? If it does not"
        );
        Occurs(SwimEventKind.Active, _self);
        Assert.Empty(_hints.Current);
        Assert.Single(_log.Entries());
    }

    [Fact]
    public void Seeds_of_the_other_address_family_are_named_at_once()
    {
        _hints.Asked([Member("[fd00::5]:7946")], []);
        AssertHint(
            SwimHintKind.NoAnswer,
            "IPv6 addresses ([fd00::5]:7946)",
            "at IPv4 only (0.0.0.0:7946)",
            "Set Bind"
        );
    }

    [Fact]
    public void Names_of_seeds_that_cannot_be_resolved_five_times_are_named()
    {
        for (var round = 0; round < 5; round++)
        {
            Assert.Empty(_hints.Current);
            _hints.Asked([], ["sed.example.org:7946"]);
        }

        AssertHint(SwimHintKind.NoAnswer, "cannot be resolved: sed.example.org:7946.", "Correct Seeds");
    }

    [Fact]
    public void A_member_that_is_the_only_seed_says_no_more_than_that()
    {
        for (var round = 0; round < 10; round++)
        {
            _hints.Asked([], []);
        }

        Assert.Equal(SwimHintKind.NoSeeds, Assert.Single(_hints.Current).Kind);
        Assert.False(_hints.IsUnanswered);
    }

    [Fact]
    public void A_member_is_not_told_to_copy_keys_from_one_that_has_none()
    {
        _hints.Told(new PacketNotice(SwimError.UnknownKey, 10, 0), Other);
        AssertHint(SwimHintKind.Refused, "it has no keys. Start this member without keys");
    }

    [Fact]
    public void A_member_that_is_heard_at_another_address_than_it_advertises_says_so_if_no_answer_comes()
    {
        Ask(1);
        _hints.Told(new PacketNotice(SwimError.None, 0, 0), Other);
        Ask(3);
        Assert.Empty(_hints.Current);
        Ask(1);
        AssertHint(
            SwimHintKind.WrongAddress,
            "10.0.0.2:7946 hears this member",
            "go to 10.0.0.1:7946",
            "Set Advertise"
        );
    }

    [Fact]
    public void A_refusal_is_named_at_once_and_takes_the_place_of_what_was_known_before()
    {
        Ask(5);
        _hints.Refused(SwimError.ForeignCluster, Other);
        AssertHint(
            SwimHintKind.Refused,
            "The seed 10.0.0.2:7946 belongs to a cluster with another name",
            "ClusterName"
        );
        Ask(4);
        Assert.Equal(SwimHintKind.Refused, Assert.Single(_hints.Current).Kind);
        Ask(1);
        Assert.Equal(SwimHintKind.NoAnswer, Assert.Single(_hints.Current).Kind);
    }

    [Theory]
    [InlineData(SwimError.NotEncrypted, "which are not encrypted")]
    [InlineData(SwimError.UnknownKey, "does not have their key 0000000a; it uses 0000000b")]
    public void A_member_whose_keys_are_refused_says_so(SwimError reason, string words)
    {
        _hints.Told(new PacketNotice(reason, 10, 11), Other);
        AssertHint(
            SwimHintKind.Refused,
            "10.0.0.2:7946 refuses the packets of this member",
            words,
            "KeysFile"
        );
    }

    [Fact]
    public void Sixteen_strangers_are_named_and_one_a_minute_is_logged()
    {
        for (var packet = 0; packet < 1000; packet++)
        {
            _hints.Refused(SwimError.ForeignCluster, Member($"10.0.1.{packet % 100}:7946"));
        }

        Assert.Equal(16, _hints.Current.Count);
        Assert.Single(_log.Entries());
        Assert.All(_hints.Current, hint => Assert.False(hint.IsOwn));

        // Those that went quiet make room.
        _clock.Advance(TimeSpan.FromMinutes(3));
        _hints.Refused(SwimError.UnknownKey, Member("10.0.2.1:7946"));
        _hints.Refused(SwimError.UnknownKey, Member("10.0.2.2:7946"));
        Assert.Equal(2, _log.Entries().Count);
        Ask(5);
        Assert.Contains(_hints.Current, hint => hint.Kind == SwimHintKind.NoAnswer);
    }

    [Fact]
    public void A_stranger_that_goes_on_is_logged_once_another_ones_minute_is_over()
    {
        string[] strangers = ["10.0.1.1:7946", "10.0.1.2:7946"];
        var began = _clock.GetUtcNow();

        for (var minute = 0; minute < 3; minute++)
        {
            foreach (var stranger in strangers)
            {
                _hints.Refused(SwimError.ForeignCluster, Member(stranger));
            }

            _clock.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.Collection(
            _log.Entries(),
            entry => Assert.Contains(strangers[0], entry.Message),
            entry => Assert.Contains(strangers[1], entry.Message)
        );
        Assert.All(_hints.Current, hint => Assert.Equal(began, hint.Since));
    }

    [Fact]
    public void A_hint_whose_end_nothing_tells_goes_three_minutes_after_the_last_sign()
    {
        _hints.Unreachable(Other, "It can be heard.");
        _clock.Advance(TimeSpan.FromMinutes(2));
        _hints.Unreachable(Other, "It can be heard.");
        _clock.Advance(TimeSpan.FromMinutes(2));
        var hint = Assert.Single(_hints.Current);
        Assert.Equal(
            (SwimHintKind.WrongAddress, Other.EndPoint, false),
            (hint.Kind, hint.Member, hint.IsOwn)
        );
        _clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Empty(_hints.Current);
        Assert.Single(_log.Entries());
    }

    [Theory]
    [InlineData(SwimEventKind.LinkRestored)]
    [InlineData(SwimEventKind.MemberDown)]
    public void A_link_that_is_lost_is_named_until_an_event_ends_that(SwimEventKind end)
    {
        Occurs(SwimEventKind.LinkImpaired, Other);
        _clock.Advance(TimeSpan.FromHours(1));
        var hint = Assert.Single(_hints.Current);
        Assert.Equal((SwimHintKind.LostLink, Other.EndPoint), (hint.Kind, hint.Member));
        Occurs(end, Other);
        Assert.Empty(_hints.Current);
        Assert.Empty(_log.Entries());
    }

    [Fact]
    public void A_member_that_no_other_answers_says_so_until_one_does()
    {
        _hints.Isolated(SwimHintKind.CutOff, "It is cut off.");
        _clock.Advance(TimeSpan.FromHours(1));
        AssertHint(SwimHintKind.CutOff, "It is cut off.");
        _hints.EndIsolation();
        Assert.Empty(_hints.Current);
        Assert.Single(_log.Entries());
    }

    [Fact]
    public void Another_process_at_the_same_address_is_named()
    {
        Occurs(SwimEventKind.AddressConflict, NodeIdentity.Create(_self.EndPoint));
        AssertHint(
            SwimHintKind.AddressConflict,
            "Another process uses the address 10.0.0.1:7946",
            "with Bind or Advertise"
        );
    }

    [Fact]
    public void A_clock_behind_an_earlier_life_is_named_until_it_is_set()
    {
        RenewAhead(TimeSpan.FromHours(1));
        Probe(60, isAnswered: true);
        AssertHint(SwimHintKind.ClockBehind, "is at least 3600 s behind", "Set the clock");
        _clock.Advance(TimeSpan.FromHours(1));
        Probe(60, isAnswered: true);
        Assert.Empty(_hints.Current);
    }

    [Fact]
    public void A_forged_identity_that_a_running_member_has_to_pass_says_nothing_of_its_clock()
    {
        RenewAhead(TimeSpan.Zero);
        Occurs(SwimEventKind.Active, _self);
        Probe(60, isAnswered: true);
        _clock.Advance(TimeSpan.FromMinutes(2));
        RenewAhead(TimeSpan.FromDays(26_000));
        Probe(60, isAnswered: true);
        Assert.Empty(_hints.Current);
    }

    [Fact]
    public void Long_packets_that_get_lost_are_named_with_the_length_that_still_passes()
    {
        for (var probe = 0; probe < 20; probe++)
        {
            Probe(100 + probe, isAnswered: true);
            Probe(1000 + probe, isAnswered: false);
        }

        AssertHint(
            SwimHintKind.LongPacketsLost,
            "Long packets to 10.0.0.2:7946 get lost",
            "Set MaxPacketSize below 1000,"
        );
    }

    /// <summary>Lengths as they come, and one link of five that passes nothing.</summary>
    [Theory]
    [InlineData(0.1)]
    [InlineData(0.3)]
    public void Packets_that_get_lost_whatever_their_length_give_no_hint_in_a_hundred_thousand_probes(
        double loss
    )
    {
        var random = new Random(1);

        for (var probe = 0; probe < 100_000; probe++)
        {
            var member = random.Next(1, 6);
            var bytes = random.NextDouble() < 0.5 ? 44 : random.Next(44, 1_200);
            var isAnswered = member != 5 && random.NextDouble() >= loss && random.NextDouble() >= loss;
            Probe(bytes, isAnswered, Member($"10.0.0.{member}:7946"));
        }

        Assert.Empty(_log.Entries());
    }

    private static NodeIdentity Member(string endPoint) => NodeIdentity.Unknown(IPEndPoint.Parse(endPoint));

    /// <summary>The member has the identity of a process that starts so much later than now.</summary>
    private void RenewAhead(TimeSpan ahead)
    {
        var start = _clock.GetUtcNow() + ahead - DateTimeOffset.UnixEpoch;
        NodeIdentity.TryCreate(_self.AddressBits, 7946, (ulong)start.TotalMicroseconds, out _self);
    }

    private void Ask(int rounds)
    {
        for (var round = 0; round < rounds; round++)
        {
            _hints.Asked([Other], []);
        }
    }

    private void Probe(int bytes, bool isAnswered, NodeIdentity? target = null)
    {
        _telemetry.ProbeStarted();
        _telemetry.Sent(MessageKind.Ping, bytes);
        _telemetry.ProbeEnded(target ?? Other, isAnswered ? ProbeResult.Direct : ProbeResult.Indirect);
    }

    private void Occurs(SwimEventKind kind, NodeIdentity member)
    {
        var before = new MemberRecord<NodeIdentity>(_self, 0, MemberStatus.Alive, null);
        var after = new MemberRecord<NodeIdentity>(member, 0, MemberStatus.Alive, null);
        _hints.Occurred(
            new SwimEvent<NodeIdentity>(
                kind,
                ChangeCause.Gossip,
                hasBefore: true,
                hasAfter: true,
                in before,
                in after
            )
        );
    }

    /// <summary>There is one hint: about this member, of that kind, and with these words.</summary>
    private void AssertHint(SwimHintKind kind, params IEnumerable<string> words)
    {
        var hint = Assert.Single(_hints.Current);
        Assert.Equal((kind, _self, true), (hint.Kind, hint.Observer, hint.IsOwn));
        Assert.All(words, word => Assert.Contains(word, hint.Text, StringComparison.Ordinal));
    }
}
