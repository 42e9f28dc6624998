namespace Swim.CSharp.Tests;

/// <summary>
/// foca's <c>iter_members</c>, <c>num_members</c>, <c>iter_membership_state</c> and backlogs, of the
/// instance and of a snapshot, which stays as it was.
/// </summary>
public sealed class SnapshotTests
{
    private readonly Driver _driver = new Driver().Knowing(Alive(At(2), 1), Suspect(At(3), 2), Down(At(4)));

    [Fact]
    public void The_members_are_the_active_ones_and_the_membership_state_has_all()
    {
        MemberRecord<NodeIdentity>[] active = [Alive(At(2), 1), Suspect(At(3), 2)];
        MemberRecord<NodeIdentity>[] all = [.. active, Down(At(4))];
        Assert.Equal(active.ToHashSet(), _driver.Instance.Members.ToHashSet());
        Assert.Equal(all.ToHashSet(), _driver.Instance.MembershipState.ToHashSet());
        Assert.Equal(2, _driver.Instance.MemberCount);
        Assert.Equal(2, _driver.Instance.Members.Count);
        Assert.Equal(3, _driver.Instance.MembershipState.Count);
        Assert.All(_driver.Instance.Members, member => Assert.True(member.IsActive));
        Assert.False(Down(At(4)).IsActive);
    }

    [Fact]
    public void A_list_can_be_indexed_within_its_bounds()
    {
        var members = _driver.Instance.Members;
        Assert.Equal(members.ToList(), Enumerable.Range(0, 2).Select(index => members[index]));
        Assert.Throws<ArgumentOutOfRangeException>(() => members[2]);
        Assert.Throws<ArgumentOutOfRangeException>(() => members[-1]);
    }

    [Fact]
    public void A_member_is_found_by_its_address()
    {
        var snapshot = _driver.Instance.Snapshot;
        Assert.True(snapshot.TryGetMember(At(4, generation: 77), out var member));
        Assert.Equal(Down(At(4)), member);
        Assert.False(snapshot.TryGetMember(At(5), out member));
        Assert.Equal(default, member);
        Assert.False(snapshot.TryGetMember(Self, out _));
    }

    [Fact]
    public void The_backlogs_count_what_waits()
    {
        var driver = new Driver(new ScriptedHandler());
        driver.Instance.ApplyMany(Crowd(first: 2, count: 4), disseminate: true, driver.Runtime);
        driver.Instance.AddBroadcast([1, 1]);
        driver.Instance.AddBroadcast([2, 1]);
        Assert.Equal(4, driver.Instance.UpdatesBacklog);
        Assert.Equal(2, driver.Instance.CustomBroadcastBacklog);
        Assert.Equal(4, driver.Instance.Snapshot.UpdatesBacklog);
        Assert.Equal(2, driver.Instance.Snapshot.CustomBroadcastBacklog);
    }

    [Fact]
    public void A_snapshot_stays_as_it_was_while_the_instance_continues()
    {
        var instance = _driver.Instance;
        var snapshot = instance.Snapshot;
        var members = snapshot.Members;
        var before = members.ToList();
        var everyone = snapshot.MembershipState.ToList();

        instance.ApplyMany(Crowd(first: 100, count: 500), disseminate: true, _driver.Runtime);
        instance.ApplyMany([Down(At(2)), Down(At(3))], disseminate: true, _driver.Runtime);
        _driver.Receive(Wire.Of(Header(MessageKind.Gossip, At(100), Self), [Suspect(Self)]));
        instance.LeaveCluster(_driver.Runtime);

        Assert.Equal(before, members);
        Assert.Equal(before, snapshot.Members);
        Assert.Equal(everyone, snapshot.MembershipState);
        Assert.Equal(0, snapshot.UpdatesBacklog);
        Assert.Equal(0, snapshot.Incarnation);
        Assert.Equal(ConnectionState.Active, snapshot.ConnectionState);
        Assert.Equal(Self, snapshot.Identity);
        Assert.False(snapshot.HasLeft);
        Assert.Equal(500, instance.MemberCount);
        Assert.True(instance.Snapshot.HasLeft);
        Assert.Equal(1, instance.Snapshot.Incarnation);
    }

    /// <summary>An identity or a codec may want a lock that the reader holds.</summary>
    [Fact]
    public void A_reader_does_not_wait_for_a_step_that_waits_for_it()
    {
        var instance = new SwimInstance<NamedIdentity>(
            new("me", 0),
            SwimConfig.Lan(),
            NamedCodec.Instance,
            1
        );
        var runtime = new AccumulatingRuntime<NamedIdentity>();
        MemberRecord<NamedIdentity> peer = new(new("peer", 0), 0, MemberStatus.Alive, null);
        instance.ApplyMany([peer, new(new("other", 0), 0, MemberStatus.Alive, null)], true, runtime);
        instance.Gossip(runtime);

        NamedIdentity.OnCompare.Value = () =>
        {
            var reader = new Thread(() => _ = instance.Members) { IsBackground = true };
            reader.UnsafeStart();
            Assert.True(reader.Join(TimeSpan.FromSeconds(30)));
        };
        instance.Gossip(runtime);
    }

    /// <summary>Any thread may read at any time, and sees one consistent state.</summary>
    [Fact]
    public async Task Other_threads_see_whole_states_only()
    {
        var driver = new Driver();
        var crowd = Crowd(first: 2, count: 30).ToArray();
        var looks = 0;
        driver.Knowing(crowd);

        // Each packet raises all incarnations, so a snapshot with two of them has seen half of a step.
        var writer = Task.Factory.StartNew(
            () =>
            {
                for (ushort next = 1; next < 60_000 && Volatile.Read(ref looks) < 3000; next++)
                {
                    var updates = Array.ConvertAll(crowd, one => new MemberRecord<NodeIdentity>(
                        one.Identity,
                        next,
                        MemberStatus.Alive,
                        null
                    ));
                    driver.Receive(
                        Wire.Of(
                            Header(MessageKind.Gossip, crowd[0].Identity, driver.Instance.Identity),
                            updates,
                            []
                        )
                    );
                    driver.Forget();
                }
            },
            TestContext.Current.CancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

        for (var earlier = driver.Instance.Members; !writer.IsCompleted; Interlocked.Increment(ref looks))
        {
            var incarnation = earlier[0].Incarnation;
            // The writer takes more steps meanwhile, which must not change the earlier snapshot.
            Thread.SpinWait(looks % 4000);
            var later = driver.Instance.Members;
            Assert.All(earlier, member => Assert.Equal(incarnation, member.Incarnation));
            earlier = later;
        }

        await writer;
    }
}
