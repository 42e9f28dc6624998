namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.14: measures how often workers on five instances move, in a rolling restart, a crash and a partition.</summary>
public sealed class WorkerMoveTests(ITestOutputHelper output)
{
    [Fact]
    [Trait("Tier", "Slow")]
    public void No_key_of_a_hundred_has_two_workers_and_each_instance_gets_its_share() =>
        RandomRuns.Play(1, 1, randomSeed => Play(randomSeed, keys: 100));

    [Fact, Trait("Tier", "Long")]
    public void No_key_of_a_thousand_has_two_workers_and_each_instance_gets_its_share() =>
        RandomRuns.Play(1, 4, randomSeed => Play(randomSeed, keys: 1000));

    private void Play(int randomSeed, int keys)
    {
        var cluster = new VirtualCluster(randomSeed);
        var workers = new VirtualWorkers(cluster, keys)
        {
            CancelSeconds = _ => 2 * cluster.Random.NextDouble(),
        };
        var startsFirst = randomSeed % 2 == 0;
        cluster.Degrade(1);
        workers.Form(5);
        Phase("start", 0, () => { });
        Phase(startsFirst ? "rolling restart, new one first" : "rolling restart, old one first", 1.6, Deploy);
        Phase("crash", 0.25, () => cluster.Draw(cluster.Running).Crash());
        Phase("replacement", 0.25, () => workers.Add(cluster.Running));
        Phase("partition of two, and healing", 0.9, Partition);

        void Phase(string name, double mostMoves, Action happen)
        {
            var before = workers.Moves;
            happen();
            cluster.Run(100);
            var shares = Array.ConvertAll(cluster.Running, workers.CountAt);
            var moves = (workers.Moves - before) / (double)keys;
            output.WriteLine(
                $"Seed {randomSeed}, {name}: {moves:0.00} moves for each worker; shares {string.Join(' ', shares)}"
            );

            Assert.True(workers.AreAllRunning, name);
            Assert.All(shares, share => Assert.InRange(share * shares.Length, 0.75 * keys, 1.25 * keys));
            Assert.InRange(moves, 0, mostMoves);
        }

        void Deploy()
        {
            foreach (var old in cluster.Running.OrderBy(_ => cluster.Random.Next()))
            {
                Action[] steps = [() => old.Process.Stop(), () => workers.Add(cluster.Running)];

                foreach (var step in startsFirst ? Enumerable.Reverse(steps) : steps)
                {
                    step();
                    cluster.Run(5 + 10 * cluster.Random.NextDouble());
                }
            }
        }

        void Partition()
        {
            VirtualMachine[] minority = [.. cluster.Running.OrderBy(_ => cluster.Random.Next()).Take(2)];
            cluster.Split(minority);
            cluster.Run(30 + 30 * cluster.Random.NextDouble());
            Assert.True(workers.AreAllRunning);
            Assert.Equal(0, minority.Sum(workers.CountAt));
            cluster.Network.Heal();
            cluster.Within(90, () => cluster.IsWhole);
        }
    }
}
