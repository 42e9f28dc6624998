namespace Swim.Host.Tests.Simulated;

/// <summary>R18.2, R18.3: later rotations, and what a member keeps of the keys and sessions of others.</summary>
public sealed class KeyChangeTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly SwimKey _old = SwimKey.Create();

    [Fact]
    public void A_later_rotation_waits_for_an_absent_member_as_the_first_does()
    {
        var all = Form(2);
        all[0].Rotate();
        _cluster.Run(150);
        all[1].Crash();
        _cluster.Run(20);
        all[0].Rotate();
        _cluster.Run(30);
        Assert.Equal([all[1].Identity], all[0].Parts.Keys.Awaited);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_the_retention_a_slow_newcomer_is_awaited_once_it_stayed_for_thirty_periods(
        bool isRestart
    )
    {
        var all = Form(3);
        all[1].DiskSeconds = 1000;
        all[0].Rotate();
        _cluster.Run(110);
        var late = isRestart ? all[2] : _cluster.Add(all[2].Options);
        (late.KeyFile, late.DiskSeconds) = ([_old], 1000);
        late.Start();
        _cluster.Run(29);
        Assert.Equal([all[1].Identity], all[0].Parts.Keys.Awaited);
        _cluster.Within(3, () => all[0].Parts.Keys.Awaited.Contains(late.Identity));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_rotation_behind_a_partition_locks_the_others_out_only_if_all_that_knew_them_end(
        bool doAllEnd
    )
    {
        var all = _cluster.Form(2, Defaults, one => one.KeyFile = [_old]);
        var late = _cluster.Add(all[0].Options, all[0]);
        late.KeyFile = [_old];
        _cluster.Split(all[1]);
        _cluster.Run(20);
        late.Start();
        _cluster.Run(5);
        var key = all[0].Rotate();
        _cluster.Run(1);
        _cluster.After(doAllEnd ? 0 : 1000, all[0].Stop);
        _cluster.Run(40);
        _cluster.Network.Heal();
        _cluster.Run(120);
        Assert.True(late.HasOnly(key));
        Assert.True(all[1].HasOnly(doAllEnd ? _old : key));
        Assert.Equal(!doAllEnd, _cluster.IsWhole);
    }

    [Fact]
    public void R18_3_A_process_that_crashed_in_one_rotation_can_return_during_the_next()
    {
        var all = _cluster.Form(2, Defaults, one => one.KeyFile = [_old]);
        var second = all[0].Rotate();
        _cluster.Run(5);
        all[1].Crash();
        _cluster.Run(40);
        var late = _cluster.Add(all[0].Options, all[0]);
        late.KeyFile = [second];
        late.Start();
        _cluster.Run(5);
        var third = all[0].Rotate();
        _cluster.Run(30);
        Assert.Equal([third, second], all[0].Keys.Accepted);
        Assert.Equal([_old, second], all[1].KeyFile);

        all[1].Start();

        _cluster.Within(10, () => _cluster.IsWhole);
    }

    [Fact]
    public void R18_3_A_process_that_restarts_with_other_keys_is_told_the_sending_key()
    {
        var second = _cluster.DrawKey();
        var seed = _cluster.Start(Defaults with { Keys = [second, _old] });
        var other = _cluster.Start(Defaults with { Keys = [_old] }, seed);
        _cluster.Within(10, () => _cluster.IsWhole);
        _cluster.Run(1);
        other.Crash();
        _cluster.Within(30, () => _cluster.IsWhole);
        other.Options = other.Options with { Keys = [_cluster.DrawKey(), second] };

        other.Start();

        _cluster.Within(2, () => _cluster.IsWhole);
    }

    [Fact]
    public void A_member_that_joined_during_one_rotation_can_lead_the_next()
    {
        var first = Form(1)[0];
        var key = first.Rotate();
        var late = _cluster.Start(Defaults with { Keys = [_old] }, first);
        _cluster.Within(30, () => late.HasOnly(key));
        first.Stop();
        key = late.Rotate();
        _cluster.Within(30, () => late.HasOnly(key));
    }

    [Fact]
    public void Each_proposal_is_confirmed_once_when_its_keys_are_on_the_disk()
    {
        var one = Form(1)[0];
        List<int> saved = [];
        one.Do(Propose);
        one.Do(Propose);
        _cluster.Run(30);
        Assert.Equal([3, 3], saved);

        void Propose() => one.Parts.Keys.Propose([_cluster.DrawKey()], () => saved.Add(one.KeyFile!.Count));
    }

    [Fact]
    public void A_read_only_file_that_brings_each_new_key_is_read_after_ten_periods_and_is_no_fault()
    {
        var one = Form(1)[0];
        one.IsDiskFull = true;
        foreach (var key in new[] { _cluster.DrawKey(), _cluster.DrawKey() })
        {
            one.KeyFile = [key];
            one.Do(one.Parts.Keys.ProviderChanged);
            Assert.InRange(_cluster.Within(12, () => one.Keys.Accepted.Contains(key)), 10, 12);
            _cluster.Run(40);
            Assert.Equal((true, 0), (one.HasOnly(key), one.Logged(TestLog.KeyProviderFailed)));
        }
    }

    [Theory]
    [InlineData(9.9, false, true)]
    [InlineData(10, false, false)]
    [InlineData(0, true, false)]
    public void A_member_is_answered_with_its_key_for_ten_seconds_after_it_last_used_it(
        double seconds,
        bool tookOurs,
        bool isAnswered
    )
    {
        var one = _cluster.Start(Defaults with { Keys = [_cluster.DrawKey(), _old] });
        var (keys, ours) = (new OtherKeys(one.Member.Clock), one.Member.Guard.Credentials);
        var cipher = ours.Find(ours.Tag, _old.Number)!;
        keys.Need(one.Identity, cipher, ours);
        _cluster.Run(5);
        one.Do(() => keys.Heard(one.Identity, tookOurs ? ours.Sending! : cipher, ours));
        keys.Heard(default, cipher, ours);
        _cluster.Run(seconds);
        one.Do(() => Assert.Equal(isAnswered, keys.Find(one.Identity, ours) == cipher));
        Assert.Equal(!isAnswered, keys.AreNone);
    }

    [Fact]
    public void A_session_in_use_stays_known_while_quiet_ones_are_evicted()
    {
        var (known, used) = (new KnownSessions(2, TimeProvider.System), new ReplayWindow(0));
        known.Add(0, used);
        for (var session = 1UL; session <= 4; session++)
        {
            known.Add(session, new(0));
            Assert.Same(used, known.Find(0));
        }

        Assert.Null(known.Find(2));
        Assert.NotNull(known.Find(3));
    }

    [Fact]
    public void R18_2_a_session_that_is_quiet_for_half_a_day_is_forgotten()
    {
        var clock = new MemberClock(VirtualCluster.Midnight);
        var known = new KnownSessions(100, clock);
        known.Add(1, new(0));
        known.Add(2, new(0));

        for (var count = 1; count <= 2; count++)
        {
            clock.Set(new((count * KnownSessions.QuietTime).Ticks, VirtualCluster.Midnight));
            known.Add((ulong)(10 + count), new(0));
            Assert.NotNull(known.Find(2));
        }

        Assert.Null(known.Find(1));
    }

    [Theory]
    [InlineData(1, 249, false)]
    [InlineData(1, 250, true)]
    [InlineData(2, 0, true)]
    public void A_session_is_asked_for_its_proof_again_after_a_quarter_of_a_second(
        ulong session,
        int milliseconds,
        bool asks
    )
    {
        var clock = new MemberClock(Midnight);
        var held = new HeldPackets(clock);
        held.Add(new(1, 0), new byte[(1 << 20) - 1], null);
        clock.Set(new(milliseconds * TimeSpan.TicksPerMillisecond, Midnight));
        Assert.Equal(asks, held.Add(new(session, 1), [1], null));

        // One mebibyte may wait, and not a byte more.
        Assert.False(held.TryTakeStale(out _));
        held.Add(new(3, 0), [1], null);
        Assert.True(held.TryTakeStale(out var first));
        Assert.Equal(new(1, 0), first.Number);
    }

    [Theory]
    [InlineData(SwimError.ForeignCluster)]
    [InlineData(SwimError.NotEncrypted)]
    [InlineData(SwimError.UnknownKey)]
    [InlineData(SwimError.Forged)]
    [InlineData(SwimError.Decode)]
    [InlineData(SwimError.Replayed)]
    public void A_refused_frame_closes_its_connection_unless_it_is_a_copy(SwimError reason)
    {
        var one = Form(1)[0];
        var frame = one.Member.Guard.Wrap(default, new byte[40], PacketChannel.Stream).ToArray();
        frame = reason switch
        {
            SwimError.ForeignCluster => new byte[40],
            SwimError.NotEncrypted => RawPacket.Junk(40),
            SwimError.UnknownKey => [.. frame[..(Envelope.TagSize + 1)], .. new byte[60]],
            SwimError.Forged => [.. frame[..Envelope.NonceOffset], .. new byte[60]],
            SwimError.Decode => frame[..Envelope.Overhead],
            _ => frame,
        };
        var connection = new StreamConnection(new(), true, default);
        one.Process.Call(now => one.Member.ReceiveFrame(now, frame, connection));
        Assert.Equal((1L, reason != SwimError.Replayed), (one.Refused(reason), connection.IsClosed));
    }

    [Theory]
    [InlineData(SwimEventKind.MemberDown, 0)]
    [InlineData(SwimEventKind.MemberRenamed, 5)]
    [InlineData(SwimEventKind.MemberForgotten, 5)]
    public void A_public_key_is_kept_as_long_as_the_record_of_its_member(SwimEventKind kind, int believed)
    {
        var one = _cluster.Start();
        using var signatures = new IncarnationSignatures(
            SwimSigning.Required,
            default,
            one.Member.Clock,
            () => { }
        );
        var record = Down(one.Identity);
        signatures.Heard(one.Identity, signatures.PublicKey, 0);
        signatures.Occurred(
            new(kind, ChangeCause.Gossip, true, kind != SwimEventKind.MemberForgotten, in record, in record),
            one.Member.Snapshot
        );
        Assert.Equal(believed, signatures.Believed(one.Identity, 5, [], isSender: false));
    }

    [Fact]
    public void Another_cluster_gets_no_answer_to_a_notice_and_learns_nothing_of_the_keys()
    {
        var (one, stranger) = (Form(1)[0], _cluster.Add());
        List<byte[]> answers = [];
        _cluster.Tap = (_, _, bytes) => answers.Add(bytes);
        one.Receive(new byte[PacketNotice.Size], stranger);
        one.Receive(new byte[PacketNotice.Size + 1], stranger);
        _cluster.Run(1);
        Assert.Equal(new byte[8], Assert.Single(answers)[^8..]);
    }

    [Fact]
    public void A_packet_that_arrives_twice_before_its_proof_is_handled_once()
    {
        var seed = Form(1)[0];
        _cluster.Start(Defaults with { Keys = [_old] }, seed);
        _cluster.Tap = (from, to, bytes) =>
        {
            _cluster.Tap = null;
            to.Receive(bytes, from);
        };
        _cluster.Run(1);
        Assert.Equal((1L, true), (seed.Refused(SwimError.Replayed), _cluster.IsWhole));
    }

    private VirtualMachine[] Form(int size) =>
        _cluster.Form(size, Defaults with { KeyRetention = TimeSpan.FromSeconds(100) }, one =>
            one.KeyFile = [_old]
        );
}
