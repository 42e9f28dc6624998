using Swim.Caching;
using Swim.Web.RateLimiting;

namespace Swim.Features.Tests.Simulated;

/// <summary>Each feature does its work, and outlasts a deployment, under each of the <see cref="Disturbances"/>.</summary>
public sealed class DisturbedFeatureTests
{
    private readonly VirtualCluster _cluster = new();
    private Action<VirtualMachine> _prepare = _ => { };
    private bool _stalls;

    public static TheoryData<string> Kinds => [.. Disturbances.All.Select(kind => kind.Name)];

    [Theory, MemberData(nameof(Kinds))]
    public void A_job_keeps_its_holder_through_a_burst_of_messages_and_moves_at_a_stop(string kind)
    {
        var job = new VirtualJob(_cluster, new ClusterJobOptions());
        var all = Form(kind, 3, machine => Start(machine));
        _cluster.Within(30, () => job.Runners is [_]);
        var holder = job.Runners[0];
        var read = Array.ConvertAll(all, one => one.Messages.Subscribe("burst"));
        _cluster.Run(3);

        holder.Messages.Publish("burst", new byte[20_000]);
        Stall(holder);
        _cluster.Run(60);
        Assert.All(read, one => Assert.Equal("0", one.Story));
        Assert.Null(Assert.Single(job.History).CancelledAt);

        holder.Process.Stop();
        _cluster.Within(5, () => job.History.Count == 2);
        Assert.InRange(job.History[0].EndedAt!.Value, 0, job.History[1].BeganAt);

        VirtualMachine Start(VirtualMachine machine)
        {
            machine.Job = job;
            return machine.Start();
        }
    }

    [Theory, MemberData(nameof(Kinds))]
    public void A_burst_of_removals_reaches_all_caches(string kind)
    {
        var all = Form(kind, 3, machine => new VirtualCache(_cluster, machine, new ClusterCacheOptions()));
        var keys = Enumerable.Range(0, 2000).Select(number => $"order:{number}").ToList();
        Array.ForEach(all, one => keys.ForEach(key => one.Get(key, 1)));

        Stall(all[1].Machine);
        keys.ForEach(all[0].Memory.Remove);
        _cluster.Within(5, () => all.All(one => !keys.Exists(one.Has)));

        // The caches are of use again afterwards.
        _cluster.Run(10);
        Array.ForEach(all, one => one.Get("stays", 1));
        _cluster.Run(30);
        Assert.All(all, one => Assert.True(one.Has("stays")));
    }

    [Theory, MemberData(nameof(Kinds))]
    public void A_hub_delivers_long_and_short_messages_in_order_up_to_its_stop(string kind)
    {
        var all = Form(kind, 2, machine => new VirtualHub(machine));
        var client = new VirtualClient(all[1], "client");
        _ = all[1].Manager.OnConnectedAsync(client);
        _cluster.Run(1);
        string[] texts = [new('x', 20_000), "short", "last"];

        Stall(all[1].Machine);
        Array.ForEach(texts[..2], Send);
        _cluster.Within(5, () => client.Texts.Count == 2);
        Send(texts[2]);
        Stop(all[0].Machine);

        Assert.Equal(texts, client.Texts);

        void Send(string text) => _ = all[0].Manager.SendAllAsync(text, [], CancellationToken.None);
    }

    [Theory, MemberData(nameof(Kinds))]
    public void A_new_instance_learns_all_present_users(string kind)
    {
        var all = Form(kind, 2, machine => new VirtualPresence(machine));
        all[0].TrackMany(1000);
        _cluster.Within(6, () => all[1].Count() == 1000);

        var next = new VirtualPresence(Add());
        Stall(all[0].Machine);

        _cluster.Within(10, () => next.Count() == 1000);
        _cluster.Run(30);
        Assert.DoesNotContain("Left", all[1].TakeStory() + next.TakeStory(), StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Kinds))]
    public void The_counts_of_a_rate_limit_outlast_a_deployment(string kind)
    {
        var once = LimitRule.OfWindow(1, TimeSpan.FromHours(1), 1);
        var keys = Enumerable.Range(0, 500).Select(number => $"{number}").ToList();
        var old = Form(kind, 1, machine => new VirtualLimits(machine))[0];
        Assert.Equal(keys.Count, Granted(old));

        var next = new VirtualLimits(Add());
        Stall(old.Machine);
        _cluster.Run(10);
        Stop(old.Machine);

        Assert.Equal(0, Granted(next));

        int Granted(VirtualLimits at)
        {
            var requests = keys.ConvertAll(key => at.Acquire(once, key));
            _cluster.Run(1);
            return requests.Count(request => request.Result == PermitResult.Granted);
        }
    }

    [Theory, MemberData(nameof(Kinds))]
    public void The_key_ring_outlasts_a_deployment(string kind)
    {
        var old = Form(kind, 1, machine => new VirtualKeyRing(_cluster, machine))[0];
        _ = old.Add(VirtualKeyRing.Keys(50));
        _cluster.Run(1);

        var next = new VirtualKeyRing(_cluster, Add());
        Stall(old.Machine);
        _cluster.Within(10, () => next.Replica.KeyCount == 50);
        _ = old.Add(VirtualKeyRing.Keys(5));
        Stop(old.Machine);

        Assert.Equal(55, next.Replica.KeyCount);
    }

    /// <summary>Starts instances under a disturbance that lasts, and lets them settle.</summary>
    private T[] Form<T>(string name, int size, Func<VirtualMachine, T> start)
    {
        var kind = Disturbances.All.Single(one => one.Name == name);
        _stalls = kind == Disturbances.Stall;
        _cluster.MaxPacketBytes = kind == Disturbances.Tunnel ? Disturbances.TunnelBytes : null;
        _prepare = machine =>
        {
            machine.BitsPerSecond = kind == Disturbances.SlowLink ? 2e6 : null;
            machine.DropsUdp = kind == Disturbances.DroppedUdp;
            machine.RejectsUdp = kind == Disturbances.RejectedUdp;
            machine.ForwardsOnlyTcp = kind == Disturbances.ForwardedTcp;
            machine.RejectTcpFor(kind == Disturbances.LateSidecar ? 6 : 0);
        };
        T[] all = [.. Enumerable.Range(0, size).Select(_ => start(Add()))];
        _cluster.Run(15);
        Assert.True(_cluster.IsWhole);
        return all;
    }

    private VirtualMachine Add()
    {
        var options = _cluster.Machines is [var first, ..]
            ? first.Options
            : Defaults with
            {
                Keys = [_cluster.DrawKey()],
            };
        var machine = _cluster.Add(options, [.. _cluster.Running]);
        _prepare(machine);
        return machine;
    }

    private void Stall(VirtualMachine machine) => machine.Process.Pause(_stalls ? 1.5 : 0);

    private void Stop(VirtualMachine machine)
    {
        machine.Process.Stop();
        _cluster.Within(10, () => !machine.IsRunning);
    }
}
