using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Hosting;

namespace Swim.Peers;

/// <summary>A member of Akka.Cluster with the default settings, which include its split brain resolver.</summary>
internal static class AkkaMember
{
    public static async Task RunAsync(
        HostApplicationBuilder builder,
        int port,
        int seedPort,
        Action<int, int> print
    )
    {
        using var host = builder.Build();
        await host.StartAsync();
        using var system = ActorSystem.Create(
            "peers",
            $$"""
            akka.loglevel = OFF
            akka.actor.provider = cluster
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            akka.cluster.seed-nodes = ["akka.tcp://peers@127.0.0.1:{{seedPort}}"]
            """
        );
        system.ActorOf(Props.Create(() => new Watcher(print)));
        await system.WhenTerminated;
    }

    private sealed class Watcher : ReceiveActor
    {
        public Watcher(Action<int, int> print)
        {
            HashSet<Address> up = [];
            HashSet<Address> unreachable = [];

            On<ClusterEvent.MemberUp>(change => up.Add(change.Member.Address));
            On<ClusterEvent.MemberRemoved>(change => up.Remove(change.Member.Address));
            On<ClusterEvent.UnreachableMember>(change => unreachable.Add(change.Member.Address));
            On<ClusterEvent.ReachableMember>(change => unreachable.Remove(change.Member.Address));
            ReceiveAny(_ => { });
            Cluster
                .Get(Context.System)
                .Subscribe(
                    Self,
                    ClusterEvent.InitialStateAsEvents,
                    typeof(ClusterEvent.IMemberEvent),
                    typeof(ClusterEvent.IReachabilityEvent)
                );

            void On<T>(Action<T> apply) =>
                Receive<T>(change =>
                {
                    apply(change);
                    print(up.Count, up.Except(unreachable).Count());
                });
        }
    }
}
