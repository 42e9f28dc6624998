namespace Swim.Host.Tests;

/// <summary>R18.5: no member refutes or leaves in the name of another one.</summary>
public sealed class SigningTests
{
    private static readonly NodeIdentity Member = new(new IPEndPoint(IPAddress.Loopback, 1), 1);
    private static readonly NodeIdentity Other = new(new IPEndPoint(IPAddress.Loopback, 2), 1);
    private static readonly NodeIdentity Third = new(new IPEndPoint(IPAddress.Loopback, 3), 1);

    [Fact]
    public void What_a_member_signed_is_believed_and_passed_on()
    {
        using var signer = new Process(SwimSigning.Required, Member);
        using var other = new Process(SwimSigning.Required, Other);
        using var third = new Process(SwimSigning.Required, Third);
        other.Hears(signer);
        third.Hears(signer);

        foreach (var record in new[] { Alive(1), Alive(9), Suspect(9, Other), Down(9), Left })
        {
            Assert.Equal(record, other.Read(signer.Write(record)));
            Assert.Equal(record, third.Read(other.Write(record)));
        }

        Assert.Equal(0, other.Refused + third.Refused);
    }

    [Fact]
    public void A_signature_that_arrives_before_the_key_is_passed_on()
    {
        using var signer = new Process(SwimSigning.Required, Member);
        using var other = new Process(SwimSigning.Required, Other);
        using var newcomer = new Process(SwimSigning.Required, Third);
        other.Hears(signer);

        newcomer.Read(signer.Write(Alive(1)));
        Assert.Equal(Alive(1), other.Read(newcomer.Write(Alive(1))));

        newcomer.Read(signer.Write(Alive(2)));
        newcomer.Read(signer.Write(Alive(1)));
        newcomer.Hears(signer, incarnation: 2);
        Assert.Equal(Alive(2), other.Read(newcomer.Write(Alive(2))));
        Assert.Equal(0, other.Refused + newcomer.Refused);
    }

    [Fact]
    public void A_forged_signature_that_arrives_before_the_key_proves_nothing()
    {
        using var signer = new Process(SwimSigning.Required, Member);
        using var forger = new Process(SwimSigning.Required, Member);
        using var newcomer = new Process(SwimSigning.Required, Third);

        newcomer.Read(forger.Write(Left));
        newcomer.Hears(signer);

        Assert.Equal(Down(0), newcomer.Read(forger.Write(Left)));
    }

    [Fact]
    public void Signatures_that_wait_for_their_keys_are_bounded()
    {
        var early = new EarlySignatures();
        var members = Enumerable.Range(1, EarlySignatures.Capacity + 1).Select(number => At(number)).ToList();

        members.ForEach(member => early.Add(member, 1, [1]));

        Assert.InRange(
            members.Count(member => early.Of(member).Bytes is not null),
            1,
            EarlySignatures.Capacity
        );
    }

    [Fact, Trait("Tier", "Long")]
    public void A_rolling_restart_on_a_lossy_network_counts_nothing_as_forged() =>
        RandomRuns.Play(1, 64, RestartOneByOne);

    [Theory]
    [InlineData(SwimSigning.Required)]
    [InlineData(SwimSigning.Optional)]
    public void What_a_member_did_not_sign_counts_at_its_last_incarnation(SwimSigning signing)
    {
        using var signer = new Process(SwimSigning.Required, Member);
        using var forger = new Process(SwimSigning.Required, Member);
        using var other = new Process(signing, Other);
        other.Hears(signer);
        other.Read(signer.Write(Alive(3)));

        // The signature of another process, and that of another incarnation.
        Assert.Equal(Alive(3), other.Read(forger.Write(Alive(4))));
        Assert.Equal(Down(3), other.Read(forger.Write(Left)));
        var copied = signer.Write(Left);
        signer.Write(Alive(3)).AsSpan(0, 65).CopyTo(copied);
        Assert.Equal(Down(3), other.Read(copied));
        Assert.Equal(3, other.Refused);

        // A second key for one identity is ignored.
        other.Hears(forger);
        Assert.Equal(Alive(3), other.Read(forger.Write(Alive(4))));
    }

    [Theory]
    [InlineData(SwimSigning.Required, 0)]
    [InlineData(SwimSigning.Optional, 5)]
    public void Without_a_signature_a_member_that_signs_is_believed_while_they_are_optional(
        SwimSigning signing,
        ushort expected
    )
    {
        using var signer = new Process(SwimSigning.Required, Member);
        using var other = new Process(signing, Other);
        using var plain = new Process(SwimSigning.None, Member);
        Assert.Equal(Alive(5), other.Read(plain.Write(Alive(5))));
        other.Hears(signer);
        Assert.Equal(Alive(expected), other.Read(plain.Write(Alive(5))));
        var header = new PacketHeader<NodeIdentity>(Member, 5, Other, MessageKind.Gossip, default, 0, 0);
        var bytes = new byte[plain.Codec.GetHeaderSize(header)];
        plain.Codec.EncodeHeader(header, bytes);
        Assert.Equal(expected == 5, other.Codec.TryDecodeHeader(bytes, out _, out _));
    }

    /// <summary>Others could use up the incarnations with which a member refutes.</summary>
    [Fact]
    public void Others_cannot_claim_more_of_a_member_than_it_reached()
    {
        using var forger = new Process(SwimSigning.None, Other);
        using var member = new Process(SwimSigning.Required, Member) { Incarnation = 2 };
        Assert.Equal(Suspect(2, Other), member.Read(forger.Write(Suspect(65_533, Other))));
        Assert.Equal(Down(2), member.Read(forger.Write(Left)));
        Assert.Equal(Suspect(1, Other), member.Read(forger.Write(Suspect(1, Other))));
    }

    [Fact]
    public void A_process_without_signatures_reads_past_them()
    {
        using var signer = new Process(SwimSigning.Required, Member);
        using var plain = new Process(SwimSigning.None, Other);
        Assert.Equal(Alive(2), plain.Read(signer.Write(Alive(2))));
    }

    [Fact]
    public void A_flood_of_forged_records_is_not_checked_beyond_a_bound()
    {
        using var signer = new Process(SwimSigning.Required, Member);
        using var other = new Process(SwimSigning.Required, Other);
        other.Hears(signer);
        var forged = signer.Write(Alive(1));
        forged[10] ^= 1;

        for (var copy = 0; copy < IncarnationSignatures.ChecksPerSecond; copy++)
        {
            Assert.Equal(Alive(0), other.Read(forged));
        }

        Assert.Equal(Alive(0), other.Read(signer.Write(Alive(1))));
        other.Clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Alive(1), other.Read(signer.Write(Alive(1))));
    }

    [Fact]
    public void No_other_member_can_make_one_leave_and_it_can_itself()
    {
        var cluster = new VirtualCluster();
        var all = cluster.Form(
            3,
            Defaults with
            {
                Signing = SwimSigning.Required,
                RecordingPath = "recording",
            }
        );
        var before = all[1].Identity;
        all[0].Hears(cluster.Add(), Nodes.Left(before));
        Assert.Equal(1, all[0].Refused(SwimError.Forged));
        cluster.Within(5, () => all[1].Member.Snapshot.Incarnation > 0 && all[0].Member.IsActive(before));
        Assert.Equal(before, all[1].Identity);
        all[1].Leave();
        cluster.Within(2, () => all[0].Member.Snapshot.RecordOf(before).HasLeft);
        Assert.All(all, one =>
            Assert.NotEmpty(
                ReplayedNode
                    .Of(new MemoryStream(one.Process.Recording.ToArray()), IncarnationSignatures.Recorded)
                    .Steps
            )
        );
    }

    private static void RestartOneByOne(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var config = SwimConfig.Local() with { SuspectToDownAfter = TimeSpan.FromSeconds(5) };
        var all = cluster.Form(5, Defaults with { Signing = SwimSigning.Required, Config = config });
        cluster.Degrade(15);

        foreach (var one in all)
        {
            one.Options = one.Options with { Seeds = [.. all.Except([one]).Select(other => other.Seed)] };
            one.Stop();
            cluster.Run(cluster.Random.NextDouble() * 1.5);
            one.Start();
            cluster.Within(60, () => cluster.IsWhole);
            cluster.Run(2);
            Assert.Equal(0, all.Sum(member => member.Refused(SwimError.Forged)));
        }
    }

    private static MemberRecord<NodeIdentity> Left => Down(ushort.MaxValue);

    private static MemberRecord<NodeIdentity> Alive(ushort incarnation) =>
        new(Member, incarnation, MemberStatus.Alive, null);

    private static MemberRecord<NodeIdentity> Suspect(ushort incarnation, NodeIdentity accuser) =>
        new(Member, incarnation, MemberStatus.Suspect, new Accuser<NodeIdentity>(accuser));

    private static MemberRecord<NodeIdentity> Down(ushort incarnation) =>
        new(Member, incarnation, MemberStatus.Down, null);

    /// <summary>The codec of a process, with its signatures.</summary>
    private sealed class Process : IDisposable
    {
        private readonly IncarnationSignatures? _signatures;

        public Process(SwimSigning signing, NodeIdentity self)
        {
            _signatures =
                signing == SwimSigning.None
                    ? null
                    : new IncarnationSignatures(signing, self, Clock, () => Refused++);
            _signatures?.Self = () => (self, Incarnation);
            Codec = new SigningCodec(_signatures);
        }

        public FakeTimeProvider Clock { get; } = new();

        public SigningCodec Codec { get; }

        public int Refused { get; private set; }

        public ushort Incarnation { get; init; }

        public void Hears(Process member, ushort incarnation = 0) =>
            _signatures!.Heard(Member, member._signatures!.PublicKey, incarnation);

        public byte[] Write(MemberRecord<NodeIdentity> record)
        {
            var bytes = new byte[Codec.GetMemberSize(record)];
            Codec.EncodeMember(record, bytes);
            return bytes;
        }

        public MemberRecord<NodeIdentity> Read(byte[] bytes)
        {
            Assert.True(Codec.TryDecodeMember(bytes, out var record, out var length));
            Assert.Equal(bytes.Length, length);
            return record;
        }

        public void Dispose() => _signatures?.Dispose();
    }
}
