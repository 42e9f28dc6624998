using Swim.Web.SignalR;

namespace Swim.Web.Tests.Simulated;

/// <summary>The SignalR backplane when a peer is down, and when its own process exits.</summary>
public sealed class HubTests
{
    private readonly VirtualCluster _cluster = new();

    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public void Messages_for_an_instance_that_stays_down_are_reported_when_they_are_dropped()
    {
        var (sender, client) = StartTwo();
        CutOff(sender, client.Hub);
        var text = new string('x', HubPeer.MaxOutageBytes / 3);

        Send(sender, text);
        Assert.Empty(Losses());
        Send(sender, text);
        Assert.Contains("the buffer for it is full", Assert.Single(Losses()).Message);

        // A second loss is logged only after ten seconds.
        _cluster.Run(10);
        sender.Process.Stop();
        _cluster.Within(10, () => !sender.Process.IsRunning);

        Assert.Equal(2, Losses().Count);
        Assert.Contains("when this instance stopped", Losses()[1].Message);

        List<LogEntry> Losses() => sender.Process.Log.Entries(VirtualHub.NotSent);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(90)]
    public void Messages_for_an_instance_that_is_down_are_kept_for_ResumeTime(int seconds)
    {
        var (sender, client) = StartTwo(new() { ResumeTime = TimeSpan.FromSeconds(seconds) });
        CutOff(sender, client.Hub);

        Send(sender, "late");

        var kept = _cluster.Within(100, () => sender.Process.Log.Entries(VirtualHub.NotSent).Count > 0);
        Assert.InRange(kept, seconds - 0.5, seconds + 0.5);
    }

    [Fact]
    public void An_instance_that_returns_within_a_long_ResumeTime_gets_its_messages()
    {
        var (sender, client) = StartTwo(new() { ResumeTime = TimeSpan.FromMinutes(5) });
        CutOff(sender, client.Hub);
        Send(sender, "late");
        _cluster.Run(60);

        _cluster.Network.Heal();

        _cluster.Within(120, () => client.Texts is ["late"]);
    }

    [Fact]
    public void An_instance_that_has_left_gets_its_messages_as_soon_as_it_connects_again()
    {
        var (sender, client) = StartTwo();
        client.Hub.Machine.Leave();
        _cluster.Run(3);
        ResetConnectionsAt(sender);
        Send(sender, "late");
        Assert.True(Assert.Single(sender.Peers).Outage.IsActive);

        ResetConnectionsAt(client.Hub);

        _cluster.Within(3, () => client.Texts is ["late"]);
    }

    [Fact]
    public void A_join_waits_for_an_instance_that_runs_but_refuses_connections()
    {
        _cluster.NeedTcp();
        var (sender, client) = StartTwo();
        sender.Machine.KillSidecar();

        var joining = client.Hub.Manager.AddToGroupAsync(client.ConnectionId, "red", None);
        _cluster.Within(3.5, () => joining.IsCompleted);
        _ = sender.Manager.SendGroupAsync("red", "hello", [], None);
        sender.Machine.RejectsTcp = false;

        _cluster.Within(10, () => client.Texts is ["hello"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_join_is_prompt_beside_a_starved_instance_and_also_if_that_has_the_client(bool hasClient)
    {
        var (sender, client) = StartTwo();
        var (starved, healthy) = hasClient ? (client.Hub, sender) : (sender, client.Hub);
        starved.Process.Scheduler.IsPoolStarved = true;
        _cluster.Run(30);

        var joining = healthy.Manager.AddToGroupAsync(client.ConnectionId, "red", None);

        _cluster.Within(0.1, () => joining.IsCompletedSuccessfully);
        Assert.True(client.IsIn("red"));
    }

    [Fact]
    public void An_instance_that_has_left_reaches_a_group_that_did_not_wait_for_it()
    {
        var (sender, client) = StartTwo();
        sender.Machine.Leave();
        _cluster.Run(1);
        ResetConnectionsAt(client.Hub);

        var joining = client.Hub.Manager.AddToGroupAsync(client.ConnectionId, "red", None);
        _cluster.Within(1, () => joining.IsCompleted);
        _ = sender.Manager.SendGroupAsync("red", "hello", [], None);

        _cluster.Within(10, () => client.Texts is ["hello"]);
    }

    [Fact]
    public void A_join_does_not_wait_for_an_instance_that_is_known_to_have_crashed()
    {
        var (sender, client) = StartTwo();
        sender.Machine.Crash();
        _cluster.Within(3, () => client.Hub.Process.Context.StateOf(sender.Identity).HasEnded);

        var joining = client.Hub.Manager.AddToGroupAsync(client.ConnectionId, "red", None);

        _cluster.Within(1.5, () => joining.IsCompleted);
    }

    [Fact]
    public void An_instance_that_was_replaced_is_forgotten_at_once()
    {
        var (sender, client) = StartTwo();
        CutOff(sender, client.Hub);
        Send(sender, "lost");
        _cluster.Network.Heal();

        var successor = new VirtualHub(client.Hub.Machine);

        _cluster.Within(5, () => sender.Knows(successor) && !sender.Knows(client.Hub));
        Assert.Single(sender.Process.Log.Entries(VirtualHub.NotSent));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_process_exits_only_when_its_messages_have_arrived(double secondsAfterStart)
    {
        var (first, client) = StartTwo();
        var tool = new VirtualHub(_cluster.Add(null, first.Machine));
        _cluster.Run(secondsAfterStart);
        Send(tool, "from the tool");

        var finishing = tool.Process.Context.FinishAsync(Ending.Exit, None);
        _ = finishing.ContinueWith(
            _ => Exit(),
            None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );

        _cluster.Within(1, () => !tool.Process.IsRunning);
        Assert.Equal(["from the tool"], client.Texts);

        // Ends the process at once, so that any message that is still under way is lost.
        void Exit()
        {
            tool.Machine.Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: true));
            tool.Process.Kill();
        }
    }

    [Fact]
    public void Twenty_joins_wait_once_for_a_silent_instance_and_get_its_first_message_after_the_silence()
    {
        var (sender, client) = StartTwo();
        sender.Process.Pause(4.5);

        Assert.InRange(Enumerable.Range(1, 20).Sum(number => Join(client, $"group {number}")), 3.15, 4.2);

        _cluster.Within(2, () => !sender.Process.IsPaused);
        _ = sender.Manager.SendGroupAsync("group 20", "first", [], None);
        _cluster.Within(2, () => client.Texts is ["first"]);

        // It has its copy again by now, so the next silence is waited for too.
        _cluster.Run(5);
        Assert.True(sender.Peers[0].Routes.IsKnown);
        sender.Process.Pause(4.5);
        Assert.InRange(Join(client, "last"), 3.15, 3.5);
    }

    [Fact]
    public void An_instance_that_answers_late_is_told_that_its_copy_is_void()
    {
        var (sender, client) = StartTwo();
        sender.Process.Pause(1);
        var joining = client.Hub.Manager.AddToGroupAsync(client.ConnectionId, "first", None);
        var wasUnknown = false;
        _cluster.Happened = () => wasUnknown |= !sender.Peers[0].Routes.IsKnown;
        _cluster.Within(2, () => joining.IsCompleted);
        _cluster.Run(1);

        Assert.True(wasUnknown);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void A_client_that_connects_before_the_others_know_its_instance_is_logged(
        bool isBlocked,
        int warnings
    )
    {
        var (first, client) = StartTwo();
        client.Hub.Machine.RejectsTcp = isBlocked;
        _cluster.CarriesSegment = (_, _) => !client.Hub.Machine.RejectsTcp;
        var newcomer = new VirtualHub(_cluster.Add(null, first.Machine));
        var connecting = newcomer.Manager.OnConnectedAsync(new VirtualClient(newcomer, "early"));
        _cluster.Within(15, () => connecting.IsCompleted);
        Assert.Equal(warnings, newcomer.Machine.Logged(210));

        client.Hub.Machine.RejectsTcp = false;
        _cluster.Run(60);
        connecting = newcomer.Manager.OnConnectedAsync(new VirtualClient(newcomer, "late"));
        _cluster.Within(5, () => connecting.IsCompleted);
        Assert.Equal(warnings, newcomer.Machine.Logged(210));
    }

    [Fact]
    public void An_instance_that_is_late_with_an_introduction_reaches_the_clients_of_the_newcomer()
    {
        var (sender, _) = StartTwo();
        sender.Process.Scheduler.StallsWorkers = true;
        var newcomer = new VirtualHub(_cluster.Add(null, sender.Machine));
        var client = new VirtualClient(newcomer, "early");
        var connecting = newcomer.Manager.OnConnectedAsync(client);
        _cluster.Within(15, () => connecting.IsCompleted);
        Assert.False(sender.Knows(newcomer));

        Send(sender, "hello");
        var joining = sender.Manager.AddToGroupAsync(client.ConnectionId, "red", None);

        _cluster.Within(1, () => client.Texts is ["hello"] && joining.IsCompleted);
        Assert.True(client.IsIn("red"));
    }

    [Fact]
    public void A_newcomer_whose_only_peer_does_not_answer_waits_for_the_offer_of_another_member()
    {
        var common = new VirtualHub(_cluster.Add());
        var other = _cluster.Start(null, common.Machine).HideMetadata();
        _cluster.Run(3);
        common.Process.Scheduler.StallsWorkers = true;
        var newcomer = new VirtualHub(_cluster.Add(null, common.Machine));
        var start = newcomer.Backplane.Driver.Shared.Start;
        _cluster.Within(5, () => newcomer.Peers is [{ IsIntroducing: true }]);

        // The wait for the peer's answer ends after two seconds.
        _cluster.Run(2.3);
        Assert.False(start.IsOver);
        var late = new VirtualHub(other.Process);

        _cluster.Within(4, () => start.IsOver);
        Assert.True(newcomer.Knows(late));
    }

    [Fact]
    public void R17_13_Sends_wait_for_the_admission_and_then_arrive_in_order_unless_they_were_cancelled()
    {
        var (first, client) = StartTwo();
        var newcomer = StartCutOff(first);
        using var cancellation = new CancellationTokenSource();
        var one = newcomer.Manager.SendAllAsync("one", [], None);
        var cancelled = newcomer.Manager.SendAllAsync("cancelled", [], cancellation.Token);
        var two = newcomer.Manager.SendAllAsync("two", [], None);
        _cluster.Run(20);
        Assert.DoesNotContain([one, cancelled, two], sending => sending.IsCompleted);

        cancellation.Cancel();
        _cluster.Within(1, () => cancelled.IsCanceled);
        _cluster.Network.Heal();

        _cluster.Within(30, () =>
            one.IsCompletedSuccessfully && two.IsCompletedSuccessfully && client.Texts.Count >= 2
        );
        Assert.Equal(["one", "two"], client.Texts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R17_13_A_send_without_admission_fails_after_two_minutes_or_at_the_stop(bool stops)
    {
        var (first, client) = StartTwo();
        var newcomer = StartCutOff(first);
        Task[] calls =
        [
            newcomer.Manager.SendAllAsync("lost", [], None),
            newcomer.Manager.AddToGroupAsync(client.ConnectionId, "red", None),
        ];
        _cluster.Run(stops ? 10 : 119);
        Assert.DoesNotContain(calls, call => call.IsCompleted);

        if (stops)
        {
            newcomer.Process.Stop();
        }

        _cluster.Within(1.1, () => calls.All(call => call.IsCompleted));
        Assert.All(calls, call => Assert.IsType<SwimException>(call.Exception?.InnerException));
        _cluster.Network.Heal();
        _cluster.Run(20);
        Assert.Empty(client.Texts);
    }

    private VirtualHub StartCutOff(VirtualHub seed)
    {
        var machine = _cluster.Add(null, seed.Machine);
        _cluster.Split(machine);
        return new VirtualHub(machine);
    }

    private double Join(VirtualClient client, string group)
    {
        var joining = client.Hub.Manager.AddToGroupAsync(client.ConnectionId, group, None);
        return _cluster.Within(4, () => joining.IsCompleted);
    }

    private static void Send(VirtualHub sender, string text) =>
        _ = sender.Manager.SendAllAsync(text, [], None);

    private (VirtualHub Sender, VirtualClient Client) StartTwo(MessagingOptions? messaging = null)
    {
        var options = Defaults with { Messaging = messaging ?? new() };
        var sender = new VirtualHub(_cluster.Add(options));
        var owner = new VirtualHub(_cluster.Add(options, sender.Machine));
        var client = new VirtualClient(owner, "client");
        var connecting = owner.Manager.OnConnectedAsync(client);
        _cluster.Run(5);
        Assert.True(connecting.IsCompletedSuccessfully);
        return (sender, client);
    }

    /// <summary>Resets the connections of an instance, without telling their other ends.</summary>
    private void ResetConnectionsAt(VirtualHub hub)
    {
        hub.Machine.Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: false));
        _cluster.Run(0.1);
    }

    private void CutOff(VirtualHub sender, VirtualHub owner)
    {
        _cluster.Split(owner.Machine);
        _cluster.Within(60, () => sender.Process.Log.Entries(VirtualHub.Missed).Count > 0);
    }
}
