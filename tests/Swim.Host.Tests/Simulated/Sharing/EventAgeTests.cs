namespace Swim.Host.Tests.Simulated;

/// <summary>R17.11: a member gets no event and no query from before its start.</summary>
public sealed class EventAgeTests
{
    private readonly VirtualCluster _cluster = new() { ChecksSteps = true };

    [Theory]
    [InlineData(10, false)]
    [InlineData(1100, false)]
    [InlineData(9000, false)]
    [InlineData(9000, true)]
    public void R17_11_a_successor_gets_no_event_of_the_member_that_it_replaces(int bytes, bool lacksTcp)
    {
        var former = _cluster.Start();
        former.Do(() => former.Member.Writes.Publish("restart", new byte[bytes]));
        _cluster.Run(1);
        var successor = _cluster.Start(Defaults with { RecordingPath = "recording" }, former);
        successor.RejectsTcp = lacksTcp;
        _cluster.Within(1, () => _cluster.IsWhole);

        former.Process.DisposeNode();
        _cluster.Run(10);

        Assert.Contains(successor.Member.Snapshot.Data.Items, item => item.Key == "restart");
        Assert.Empty(successor.Process.Published);
        Assert.NotEmpty(ReplayedNode.Of(new MemoryStream(successor.Process.Recording.ToArray())).Steps);
    }

    [Fact]
    public void R17_11_a_new_member_without_TCP_gets_no_earlier_event_that_fills_a_datagram()
    {
        var all = _cluster.Form(2);
        _cluster.Run(5);
        all[0].Do(() => all[0].Member.Writes.Publish("restart", new byte[1100]));
        _cluster.Run(0.15);

        var late = _cluster.Start(null, all[0]);
        late.RejectsTcp = true;
        _cluster.Run(0.9);

        Assert.True(_cluster.IsWhole);
        Assert.Empty(late.Process.Published);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R17_11_a_member_without_TCP_passes_on_what_it_published_while_cut_off(bool areOff)
    {
        _cluster.Network.HasStreams = false;
        var all = _cluster.Form(3, Defaults with { Streams = !areOff });
        var publisher = all[2];
        _cluster.Split(publisher);
        _cluster.Within(60, () => publisher.Member.Snapshot.Members.Count == 0);
        publisher.Do(() => publisher.Member.Writes.Publish("deploy", new byte[1100]));
        _cluster.Run(1);

        _cluster.Network.Heal();

        _cluster.Within(30, () => all.All(one => one.Process.Published.Count == 1));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(1100)]
    [InlineData(9000)]
    public void R17_11_a_new_member_gets_an_event_that_is_published_as_it_comes_up(int bytes)
    {
        var first = _cluster.Start();
        _cluster.Run(5);
        first.Process.Told += occurred =>
        {
            if (occurred.Kind == SwimEventKind.MemberUp)
            {
                // Only the first sync can bring the event in time, because its gossip is lost.
                _cluster.After(0, () => PublishUnheard(first, bytes));
            }
        };

        var second = _cluster.Start(null, first);

        _cluster.Within(2, () => second.Process.Published.Count == 1);

        void PublishUnheard(VirtualMachine publisher, int length)
        {
            _cluster.BlocksDatagrams = true;
            publisher.Do(() => publisher.Member.Writes.Publish("welcome", new byte[length]));
            _cluster.BlocksDatagrams = false;
        }
    }

    [Fact]
    public void R17_11_a_chain_of_replacements_neither_renews_an_event_nor_answers_a_query()
    {
        var holder = _cluster.Start();
        holder.Publish("restart");
        holder.Ask(SwimNodeOptions.PingQuery);

        for (var round = 1; round <= 4; round++)
        {
            _cluster.Run(14);
            var former = holder;
            holder = _cluster.Start(null, former);
            _cluster.Within(1, () => _cluster.IsWhole);
            former.Process.DisposeNode();
            _cluster.Within(1, () => !former.IsRunning);
            Assert.DoesNotContain(holder.Process.Items, item => item.Kind == SharedItemKind.Event);
        }

        Assert.Equal(2, holder.Member.Snapshot.Data.Items.Count());
        _cluster.Run(60.1 - _cluster.Seconds);
        Assert.Empty(holder.Member.Snapshot.Data.Items);
    }

    [Theory]
    [InlineData(-100_000)]
    [InlineData(100_000)]
    public void R17_11_a_member_that_was_only_cut_off_gets_the_event_whatever_its_clock_says(int error)
    {
        var all = _cluster.Form(3);
        all[2].ClockError = TimeSpan.FromSeconds(error);
        _cluster.Split(all[2]);
        all[0].Publish("deploy");
        _cluster.Run(20);

        _cluster.Network.Heal();

        _cluster.Within(20, () => all[2].Process.Published.Exists(one => one.Name == "deploy"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R17_11_an_event_that_fills_a_datagram_reaches_the_only_member_without_TCP(bool areOff)
    {
        var all = _cluster.Form(2);
        var last = _cluster.Start(Defaults with { Streams = !areOff }, all[0]);
        _cluster.Run(5);
        _cluster.Network.HasStreams = areOff;

        all[0].Do(() => all[0].Member.Writes.Publish("deploy", new byte[1100]));

        _cluster.Within(0.5, () => last.Process.Published.Count == 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R17_11_an_event_that_fills_a_datagram_arrives_without_TCP(bool areOff)
    {
        _cluster.Network.HasStreams = false;
        var all = _cluster.Form(2, Defaults with { Streams = !areOff });
        _cluster.Run(5);

        all[0].Do(() => all[0].Member.Writes.Publish("deploy", new byte[1100]));

        _cluster.Within(areOff ? 0.01 : 0.3, () => all[1].Process.Published.Count == 1);
    }
}
