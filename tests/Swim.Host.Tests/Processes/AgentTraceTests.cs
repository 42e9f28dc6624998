namespace Swim.Host.Tests;

/// <summary>
/// Three recorded agents take the steps that the model has. The recordings stay in <c>artifacts/recordings</c>:
/// <c>tla/check --traces</c> checks each of their steps against the operators of the model.
/// </summary>
[Collection(nameof(Alone))]
[Trait("Tier", "Long")]
public sealed class AgentTraceTests
{
    private static DirectoryInfo EmptyFolder(string name)
    {
        var folder = new DirectoryInfo(RepositoryFiles.PathOf($"artifacts/recordings/{name}"));

        if (folder.Exists)
        {
            folder.Delete(recursive: true);
        }

        folder.Create();
        return folder;
    }

    /// <summary>
    /// Timing decides which steps occur. For example, an agent that runs late confirms no suspicion. So the agents play again until one
    /// set of recordings has all of the steps.
    /// </summary>
    [Fact]
    public async Task Recordings_of_default_agents_have_confirmations_roll_calls_refuted_Downs_and_syncs()
    {
        const int MostPlays = 8;
        var missing = MissingSteps(await RecordDefaultAgentsAsync());

        for (var plays = 1; plays < MostPlays && missing.Count > 0; plays++)
        {
            missing = MissingSteps(await RecordDefaultAgentsAsync());
        }

        Assert.Empty(missing);
    }

    private static async Task<DirectoryInfo> RecordDefaultAgentsAsync()
    {
        var folder = EmptyFolder("default-agents");

        await using (var cluster = new AgentCluster("local", folder.FullName))
        {
            var agents = await cluster.FormAsync();
            var (first, frozen, killed) = (agents[0], agents[1], agents[2]);

            // A frozen agent keeps its ports open, so both others suspect it, and each confirms the other's suspicion.
            await frozen.Process.SignalAsync("STOP");
            var confirmedDown = await first.LosesAsync(frozen);
            await frozen.Process.SignalAsync("CONT");
            await first.SeesRefutedAsync(confirmedDown);

            // The closed ports of a killed agent end its suspicion.
            await killed.Process.SignalAsync("KILL");
            var down = await first.LosesAsync(killed);
            var restarted = await cluster.StartAsync(killed.EndPoint, first);
            await first.SeesAgainAsync(down);

            // The first agent hears no other, so it calls the roll and declares both Down. Both then refute that.
            await frozen.Process.SignalAsync("STOP");
            await restarted.Process.SignalAsync("STOP");
            var frozenDown = await first.LosesAsync(frozen);
            var restartedDown = await first.LosesAsync(restarted);
            await frozen.Process.SignalAsync("CONT");
            await restarted.Process.SignalAsync("CONT");
            await first.SeesRefutedAsync(frozenDown);
            await first.SeesRefutedAsync(restartedDown);

            foreach (var leaver in new[] { first, frozen, restarted })
            {
                await leaver.Process.SignalAsync("TERM");
                Assert.Equal(0, await leaver.Process.ExitAsync());
            }
        }

        return folder;
    }

    private static List<string> MissingSteps(DirectoryInfo folder)
    {
        var steps = folder.GetFiles().SelectMany(file => ReplayedNode.Of(file.FullName).Steps).ToList();
        var sent = steps
            .SelectMany(step => step.Effects)
            .OfType<Effect<NodeIdentity>.Send>()
            .Select(send => send.Item)
            .ToList();
        var suspicions = sent.SelectMany(packet => packet.Updates)
            .Where(record => record.Accuser is not null)
            .GroupBy(record => (record.Identity, record.Incarnation), record => record.Accuser!.Identity);

        (string Name, bool Occurs)[] wanted =
        [
            ("a confirmation", suspicions.Any(accusers => accusers.Distinct().Count() > 1)),
            ("a roll call", steps.Any(step => step.After.SilentPeriods > 0)),
            ("a sync", sent.Any(packet => packet.Header.Kind == MessageKind.SyncRecords)),
        ];

        return [.. wanted.Where(step => !step.Occurs).Select(step => step.Name)];
    }

    [Fact]
    public async Task Recordings_of_agents_that_are_killed_falsely_suspected_and_leave_replay_exactly()
    {
        var folder = EmptyFolder("agents");

        // These agents have foca's order of records, so the model follows them with R1 to R12 only.
        const string Config =
            "local down-is-final=on max-local-health=0 suspicion-confirmations=0 ask-down-early=off syncs=off";

        await using (var cluster = new AgentCluster(Config, folder.FullName))
        {
            var agents = await cluster.FormAsync();
            var (first, frozen, killed) = (agents[0], agents[1], agents[2]);

            await killed.Process.SignalAsync("KILL");
            var down = await first.LosesAsync(killed);
            var restarted = await cluster.StartAsync(killed.EndPoint, first);
            Assert.True(restarted.Listening.Generation > killed.Listening.Generation);
            await first.SeesAgainAsync(down);

            // Suspected although it runs, and down before it can refute: it rejoins under a new identity.
            await frozen.Process.SignalAsync("STOP");
            down = await first.LosesAsync(frozen);
            await frozen.Process.SignalAsync("CONT");
            await first.SeesAgainAsync(down);

            foreach (var leaver in new[] { first, frozen, restarted })
            {
                await leaver.Process.SignalAsync("TERM");
                Assert.Equal(0, await leaver.Process.ExitAsync());
            }
        }

        var replayed = folder.GetFiles().Select(file => ReplayedNode.Of(file.FullName)).ToList();
        Assert.Equal(4, replayed.Count);
        Assert.Equal(
            3,
            replayed.Count(node => node.Entries[^1] is Swim.Recording.MemberStopped<NodeIdentity>)
        );
        var steps = replayed.SelectMany(node => node.Steps).ToList();
        var effects = steps.SelectMany(step => step.Effects).ToList();

        // The model has an operator for each of these.
        Assert.Contains(steps, step => step.Entry.Event.IsLeaveCluster);
        Assert.Contains(effects, effect =>
            effect is Effect<NodeIdentity>.Notify { Item.Kind: SwimEventKind.Rejoined }
        );
        Assert.Contains(effects, effect =>
            effect is Effect<NodeIdentity>.Send { Item.Header.Kind: MessageKind.PingReq }
        );
        Assert.Contains(effects, effect =>
            effect is Effect<NodeIdentity>.Send { Item.Header.Kind: MessageKind.TurnUndead }
        );
    }
}
