using Swim.Caching;

namespace Swim.Features.Tests;

/// <summary>
/// One member sends damaged requests and replies for a while, and then ends. No feature of the others may fail, which the virtual cluster
/// checks, and each must work afterwards. A damaged message can be a lie that is well formed, so nothing is promised meanwhile.
/// </summary>
public sealed class FeatureFuzzTests
{
    private const int Rounds = 40;

    private static CancellationToken None => CancellationToken.None;

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_job_runs_at_one_member_after_any_messages_about_leases_and_runs() =>
        RandomRuns.Play(1, 4, FuzzLeases);

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_job_runs_after_any_history_mark_or_file() => RandomRuns.Play(1, 4, FuzzHistories);

    [Fact]
    public void Each_key_has_a_worker_after_any_lists_of_keys() => RandomRuns.Play(1, 1, FuzzKeys);

    [Fact]
    public void A_cache_keeps_and_removes_entries_after_any_messages_and_events() =>
        RandomRuns.Play(1, 3, FuzzCaches);

    [Fact]
    public void A_hub_reaches_its_clients_after_any_frames() => RandomRuns.Play(1, 3, FuzzHubs);

    [Fact]
    public void Presence_shows_the_real_users_after_any_frames() => RandomRuns.Play(1, 3, FuzzPresence);

    [Fact]
    public void A_channel_carries_messages_after_any_segments() => RandomRuns.Play(1, 3, FuzzSegments);

    private static void FuzzLeases(int randomSeed)
    {
        var (cluster, job, all) = StartJob(randomSeed);
        var machine = all[randomSeed % all.Length];
        var faulty = new FaultyMember(cluster, machine);
        faulty.AddCall(MemberJobs.CallName, ValidInputs.RunRequest);
        faulty.AddCall(LeaseKeeper.TopicName, ExchangeCodec.ListRequest.ToArray());

        for (var round = 0; round < Rounds; round++)
        {
            cluster.Run(0.5);
            faulty.Repeat(20);
        }

        Assert.True(faulty.DamagedRequests > 0);
        machine.Crash();
        AssertRuns(cluster, job, withinSeconds: 600);
    }

    private static void FuzzHistories(int randomSeed)
    {
        var (cluster, job, all) = StartJob(randomSeed);
        using var folder = new Folder();
        var path = folder["last-run"];
        var file = new LastRunFile("report", path, new TestLog());
        var saved = Encoding.UTF8.GetBytes(
            $"{all[0].LastRunFile}\n{new AppliedSchedule("every 00:00:02 UTC", Midnight)}\n"
        );
        var states = all[0]
            .Member.Snapshot.Data.Items.Where(item => item.Kind == SharedItemKind.State)
            .Select(state => (state.Key, Value: state.Content.ToArray()))
            .ToList();
        Assert.Equal(2, states.Count);

        for (var round = 0; round < Rounds; round++)
        {
            var (key, valid) = cluster.Draw(states);
            var writer = cluster.Draw(all);
            writer.Do(() => writer.Member.Writes.UpdateState(key, Damage.OfAny([valid], cluster.Random)));
            cluster.Run(0.5);
        }

        foreach (var machine in all)
        {
            File.WriteAllBytes(path, Damage.OfAny([saved], cluster.Random));
            machine.Crash();
            (machine.LastRunFile, machine.ScheduleInFile) = file.Load();
            machine.Options = Defaults with { Seeds = [.. all.Select(other => other.Seed)] };
            machine.Start();
            cluster.Run(8);
        }

        AssertRuns(cluster, job, withinSeconds: 120);
    }

    private static void FuzzKeys(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var workers = new VirtualWorkers(cluster, 20);
        workers.Options.RefreshInterval = TimeSpan.FromSeconds(1);
        workers.Form(2);
        workers.Read = _ => Task.FromResult<IEnumerable<string?>?>([.. workers.Keys.Select(Damaged)]);
        cluster.Run(10);

        workers.Read = _ => null;
        cluster.Within(30, () => workers.AreAllRunning);

        // As UTF-16, damaged bytes include control codes and halves of surrogate pairs.
        string? Damaged(string key) =>
            cluster.Random.Next(20) == 0
                ? null
                : ValidInputs.TextOf(
                    Damage.Of(Encoding.Unicode.GetBytes(key), cluster.Random, cluster.Random.Next(3))
                );
    }

    private static void FuzzCaches(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var first = Start();
        var faulty = new FaultyMember(cluster, first.Machine);
        faulty.AddCall(VirtualCache.Topic, CacheMessages.WhoIsAbsent);
        List<VirtualCache> healthy = [];

        for (var round = 0; round < Rounds; round++)
        {
            // An instance that starts asks the others for their recent removals.
            if (round % 15 == 0)
            {
                healthy.Add(Start());
            }

            _ = first.RemoveAndWait($"key {round}");
            _ = healthy[0].RemoveAndWait($"key {round}");
            cluster.Run(0.5);
            faulty.Repeat(20);
        }

        Assert.True(faulty.DamagedReplies > 0);
        first.Stop();
        cluster.Run(45);
        healthy.ForEach(cache => cache.Get("stays", 1));
        healthy.ForEach(cache => cache.Get("price", 1));
        healthy[0].Memory.Remove("price");
        cluster.Run(15);
        Assert.All(healthy, cache => Assert.Equal((true, false), (cache.Has("stays"), cache.Has("price"))));

        VirtualCache Start() => new(cluster, cluster.Add(null, [.. cluster.Machines.Take(1)]), new());
    }

    private static void FuzzHubs(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var first = Connect();
        var faulty = new FaultyMember(cluster, first.Hub.Machine);
        List<VirtualClient> healthy = [];

        for (var round = 0; round < Rounds; round++)
        {
            if (round % 15 == 0)
            {
                healthy.Add(Connect());
            }

            var other = cluster.Draw(healthy);
            var (from, to) = round % 2 == 0 ? (first, other) : (other, first);
            _ = from.Hub.Manager.AddToGroupAsync(to.ConnectionId, $"group {round}", None);
            _ = from.Hub.Manager.SendAllExceptAsync("text", [], [from.ConnectionId], None);
            _ = from.Hub.Manager.InvokeConnectionAsync<string>(to.ConnectionId, "ask", [], None);
            cluster.Run(0.5);
            faulty.Repeat(20);
        }

        Assert.True(faulty.DamagedReplies > 0);
        first.Hub.Process.Stop();
        cluster.Run(15);
        var joining = healthy[0].Hub.Manager.AddToGroupAsync(healthy[1].ConnectionId, "last", None);
        cluster.Within(1, () => joining.IsCompletedSuccessfully);
        _ = healthy[2].Hub.Manager.SendGroupAsync("last", "it works", [], None);
        cluster.Within(1, () => healthy[1].Texts.Contains("it works"));
        Assert.All(healthy, client => Assert.Equal(2, client.Hub.Peers.Length));
        Assert.All(healthy, client => Assert.Empty(client.Hub.Process.Log.Entries(208)));

        VirtualClient Connect()
        {
            var hub = new VirtualHub(cluster.Add(null, [.. cluster.Machines.Take(1)]));
            var client = new VirtualClient(hub, $"client {cluster.Machines.Count}");
            _ = hub.Manager.OnConnectedAsync(client);
            cluster.Run(3);
            return client;
        }
    }

    private static void FuzzPresence(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var first = VirtualPresence.Start(cluster);
        var faulty = new FaultyMember(cluster, first.Machine);
        Array.ForEach(ValidInputs.PresenceFrames, frame =>
            faulty.AddCall(first.Api.Driver.Topic.Name, frame)
        );
        List<VirtualPresence> healthy = [];

        for (var round = 0; round < Rounds; round++)
        {
            // An instance that starts asks the others for their leavers.
            if (round % 15 == 0)
            {
                healthy.Add(VirtualPresence.Start(cluster));
                healthy[^1].Api.Track($"real{healthy.Count}");
            }

            first.Api.Track($"user{round}", "busy").Join("room");
            first.Api.Track($"leaver{round}").Dispose();
            _ = healthy[0].Api.Read(parts => parts.Closer.CloseEverywhereAsync("ann"));
            cluster.Run(0.5);
            faulty.Repeat(20);
        }

        Assert.True(faulty.DamagedReplies > 0);
        Assert.True(healthy[0].Machine.Logged(281) > 0);
        first.Process.Stop();
        cluster.Run(15);
        Assert.All(healthy, one =>
            Assert.Equal(("real1 real2 real3", 0), (one.Users(), one.Parts.Table.Groups))
        );
    }

    private static void FuzzSegments(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var all = cluster.Form(2, prepare: machine => machine.RejectsTcp = true);
        var subscription = all[1].Messages.Subscribe("orders");
        subscription.Handler = call => call.Reply(call.Payload);
        cluster.Run(3);
        var injected = 0;
        cluster.CarriesSegment = Inject;

        for (var round = 0; round < Rounds; round++)
        {
            all[0].Messages.Ask(all[1].Identity, "orders", new byte[cluster.Random.Next(3000)], seconds: 1);
            cluster.Run(0.5);
        }

        Assert.True(injected > Rounds);
        cluster.CarriesSegment = (_, _) => true;
        cluster.Run(30);
        var last = all[0].Messages.Ask(all[1].Identity, "orders", [7]);
        cluster.Within(10, () => last.HasEnded);
        Assert.Null(last.Failure);
        Assert.Equal([7], last.Reply.ToArray());

        // The copy gets a valid checksum, or no damage would reach the parser.
        bool Inject(VirtualMachine from, ChannelSegment segment)
        {
            if (injected++ < 2000)
            {
                var packet = segment.ToPacket();
                byte[] damaged =
                [
                    .. packet[..PacketFrame.Size],
                    .. Damage.OfAny([packet[PacketFrame.Size..]], cluster.Random),
                ];
                PacketFrame.Write(damaged);
                cluster.After(cluster.Random.Next(2) * 0.01, () =>
                    all.Single(other => other != from).Receive(damaged, from)
                );
            }

            return true;
        }
    }

    private static (VirtualCluster, VirtualJob, VirtualMachine[]) StartJob(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var job = new VirtualJob(cluster, new() { Name = "report", Schedule = "2s" }) { RunSeconds = 0.1 };
        var all = cluster.Form(3, prepare: machine => machine.Job = job);
        cluster.Within(30, () => job.History.Count > 2);
        return (cluster, job, all);
    }

    /// <summary>Waits until one member has done the last five runs, each on time.</summary>
    private static void AssertRuns(VirtualCluster cluster, VirtualJob job, int withinSeconds)
    {
        var before = job.History.Count;
        cluster.Within(withinSeconds, () =>
            job.History.Count >= before + 5 && cluster.Seconds - job.History[^5].BeganAt < 10
        );
        Assert.Single(job.Holders);
    }
}
