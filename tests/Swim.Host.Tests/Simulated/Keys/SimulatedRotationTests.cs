namespace Swim.Host.Tests.Simulated;

/// <summary>
/// R18.3: three rotations in a row among twenty members. In each one member joins, one is killed, and one returns after an absence.
/// No healthy member is declared Down, and none refuses another for its keys.
/// </summary>
public sealed class SimulatedRotationTests
{
    [Fact]
    [Trait("Tier", "Slow")]
    public void Three_rotations_cut_no_member_off() => RandomRuns.Play(1, 2, Play);

    [Fact, Trait("Tier", "Long")]
    public void Many_rotations_cut_no_member_off() => RandomRuns.Play(3, 12, Play);

    private static void Play(int randomSeed) => new Rotations(new VirtualCluster(randomSeed)).Play();

    private sealed class Rotations(VirtualCluster cluster)
    {
        // After an absence a member may send with an earlier key until it has seen for ten seconds that the others have the later one.
        private const int GraceSeconds = 15;

        // What a member suspected while it was cut off it may declare Down up to a minute later, for itself alone (R14.2).
        private const int LongestSuspicionSeconds = 70;

        private static readonly SwimNodeOptions Options = Defaults with
        {
            KeyRetention = TimeSpan.FromSeconds(30),
        };
        private readonly Dictionary<System.Net.IPEndPoint, double> _healthySince = [];

        public void Play()
        {
            var used = cluster.DrawKey();
            cluster.Degrade(percent: 1);
            Array.ForEach(cluster.Form(20, Options, machine => machine.KeyFile = [used]), Watch);

            for (var round = 0; round < 3; round++)
            {
                Rotate(used, cluster.DrawKey());
                used = cluster.Machines[0].Keys.Accepted[0];
            }
        }

        private void Rotate(SwimKey old, SwimKey next)
        {
            var way = cluster.Random.Next(4);
            var (first, drawn) = (
                cluster.Machines[0],
                cluster.Running.Skip(2).OrderBy(_ => cluster.Random.Next()).ToArray()
            );
            var (killed, absent, asked) = (drawn[0], drawn[1], drawn[2..]);
            var joiner = cluster.Add(Options, first);
            joiner.KeyFile =
                way == 1
                    ? [old]
                    : cluster.Draw<SwimKey[]>([
                        [old],
                        [next],
                        [old, next],
                        [next, old],
                    ]);
            cluster.After(cluster.Random.Next(21), () => Watch(joiner.Start()));
            Fail(killed, cluster.Random.Next(11), killed.Crash);

            // Half of them are away before the first step is taken, and hear of none.
            var (begins, isSplit) = (
                cluster.Random.Next(2) * cluster.Random.Next(11),
                cluster.Random.Next(2) == 0
            );
            var ends = begins + cluster.Random.Next(5, 36);
            Fail(absent, begins, isSplit ? () => cluster.Split(absent) : absent.Crash);
            cluster.After(ends, cluster.Network.Heal);
            cluster.After(ends, () => Watch(isSplit ? absent : absent.Start()));
            cluster.Run(0);
            Step(at => way == 0 ? at.Parts.Keys.Rotation.Install(next) : [next]);

            if (way == 0)
            {
                Step(at => at.Parts.Keys.Rotation.Use(next.Id, at.Member.Snapshot));
                Step(at => at.Parts.Keys.Rotation.Remove(old.Id, at.Member.Snapshot));
            }
            else if (way == 1)
            {
                // Two operators at once, who do not know of each other.
                first.Rotate();
            }

            cluster.Run(Math.Max(ends, 20));
            cluster.Within(180, () =>
                !first.HasOnly(old)
                && cluster.Running.All(one => one.HasOnly(first.Keys.Accepted[0]))
                && cluster.IsWhole
            );

            // It is tried until it is not refused.
            void Step(Func<VirtualMachine, IReadOnlyList<SwimKey>> ring) =>
                cluster.Within(180, () =>
                    cluster.Draw(asked) is var at
                    && Record.Exception(() => at.Do(() => at.Parts.Keys.Propose(ring(at)))) is null
                );
        }

        private void Fail(VirtualMachine machine, int second, Action fault) =>
            cluster.After(second, fault + (() => _healthySince.Remove(machine.EndPoint)));

        private void Watch(VirtualMachine machine)
        {
            _healthySince[machine.EndPoint] = cluster.Seconds;
            machine.Process.Opened = (source, refusal) =>
                Assert.False(
                    refusal is SwimError.UnknownKey or SwimError.Forged
                        && IsHealthy(source, GraceSeconds)
                        && IsHealthy(machine.Identity, GraceSeconds),
                    refusal == SwimError.None
                        ? null
                        : $"At {cluster.Seconds} s {machine.Number} refuses {source}, healthy since {_healthySince.GetValueOrDefault(source.EndPoint)} s.\n{string.Join('\n', cluster.Machines)}"
                );
            machine.Process.Told = occurred =>
                Assert.False(
                    occurred.Kind == SwimEventKind.MemberDown
                        && IsHealthy(occurred.Identity, GraceSeconds)
                        && IsHealthy(machine.Identity, LongestSuspicionSeconds),
                    "A healthy member is declared Down."
                );
        }

        private bool IsHealthy(NodeIdentity member, int seconds) =>
            _healthySince.TryGetValue(member.EndPoint, out var since) && cluster.Seconds - since >= seconds;
    }
}
