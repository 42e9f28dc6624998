namespace Swim.FaultSimulation;

/// <summary>The database of a virtual cluster with the table of the witness. A statement and its reply each take time, and can be lost.</summary>
internal sealed class VirtualDatabase(VirtualCluster cluster)
{
    // The table before each recent write, for a failover.
    private readonly List<(double At, Dictionary<NodeIdentity, Row> Before)> _writes = [];
    private readonly HashSet<VirtualProcess> _connected = [];
    private Dictionary<NodeIdentity, Row> _rows = [];
    private Dictionary<NodeIdentity, Row>? _replica;

    public bool IsDown { get; set; }

    /// <summary>Whether the database refuses new connections. A process needs a new connection when it starts, and after a statement has failed.</summary>
    public bool IsOutOfConnections { get; set; }

    /// <summary>The machines that cannot reach the database.</summary>
    public HashSet<VirtualMachine> Unreached { get; } = [];

    /// <summary>The machines whose row of reservations is missing.</summary>
    public HashSet<VirtualMachine> WithoutReservations { get; } = [];

    /// <summary>The longest random delay of a statement, and of its reply.</summary>
    public double Seconds { get; set; } = 0.002;

    /// <summary>The fixed delay that a statement and its reply each have in addition to <see cref="Seconds"/>.</summary>
    public double LeastSeconds { get; set; }

    public double TimeoutSeconds { get; set; } = 3;

    public int Statements { get; private set; }

    /// <summary>Is called after each statement that has given a vote.</summary>
    public Action? VoteTaken { get; set; }

    public void Attach(VirtualProcess process) =>
        MemberWitness.Attach(process.Context, new Connection(this, process), process.Log);

    public void Heal()
    {
        IsDown = false;
        IsOutOfConnections = false;
        Seconds = 0.002;
        Unreached.Clear();
        _replica = null;
    }

    /// <summary>Reads of all rows go to a replica that gets no further writes.</summary>
    public void StopReplica() => _replica = new(_rows);

    /// <summary>A replica takes over that lacks the writes of the last seconds.</summary>
    public void FailOver(double lostSeconds)
    {
        _rows = _writes.Find(write => write.At >= cluster.Seconds - lostSeconds).Before ?? _rows;
        _writes.Clear();
    }

    /// <summary>Whether the application on a machine can change data.</summary>
    public bool Serves(VirtualMachine machine) => !IsDown && !Unreached.Contains(machine);

    public void DropRows() => _rows = [];

    /// <summary>Makes a backup, and returns the action that restores it.</summary>
    public Action BackUp()
    {
        Dictionary<NodeIdentity, Row> backup = new(_rows);
        return () => _rows = new(backup);
    }

    /// <summary>Puts another number into one column of a random row.</summary>
    public void DamageRow()
    {
        var (member, row) = cluster.Draw(_rows.ToList());
        var number = Damage.AnyNumber(cluster.Random);
        _rows[member] = cluster.Random.Next(3) switch
        {
            0 => row with { Vote = number },
            1 => row with { Counts = row.Counts with { Renewals = number } },
            _ => row with { Counts = row.Counts with { Removals = number } },
        };
    }

    private bool Write(NodeIdentity member, Row? row)
    {
        _writes.RemoveAll(write => write.At < cluster.Seconds - 30);
        _writes.Add((cluster.Seconds, new(_rows)));
        _rows.Remove(member);
        return row is null || _rows.TryAdd(member, row);
    }

    private Task<T> Run<T>(VirtualProcess process, ISerialQueue thread, Func<T> statement)
    {
        var result = new TaskCompletionSource<T>();
        Statements++;

        if (!_connected.Contains(process) && (IsOutOfConnections || process.LacksDescriptors))
        {
            cluster.After(Seconds, () =>
                End(() => result.SetException(new IOException("No connection is free.")))
            );
            return result.Task;
        }

        _connected.Add(process);
        cluster.After(TimeoutSeconds, () => End(TimeOut));
        Travel(() =>
        {
            var value = statement();
            Travel(() => End(() => result.TrySetResult(value)));
        });
        return result.Task;

        void End(Action end) => thread.Post(end);

        void TimeOut()
        {
            if (!result.Task.IsCompleted)
            {
                _connected.Remove(process);
                result.SetException(new TimeoutException("It timed out."));
            }
        }

        void Travel(Action arrive) =>
            cluster.After(LeastSeconds + (Seconds * cluster.Random.NextDouble()), () =>
                (Serves(process.Machine) ? arrive : null)?.Invoke()
            );
    }

    private sealed record Row(string Cluster, WitnessRow Counts, long Vote, NodeIdentity? Winner);

    private sealed class Connection(VirtualDatabase database, VirtualProcess process) : IWitnessTable
    {
        private readonly ISerialQueue _thread = process.Scheduler.CreateQueue();

        public string Name => "swim_witness";

        public Task<long> RegisterAsync(string cluster, WitnessRow row, long vote, DateTimeOffset now) =>
            Run(() =>
            {
                if (Find(row.Member) is null)
                {
                    database.Write(row.Member, new Row(cluster, AsStored(row), vote, null));
                }

                return Find(row.Member)!.Vote;
            });

        public Task<bool> RenewAsync(WitnessRow row, long vote, DateTimeOffset now) =>
            Run(() =>
                Find(row.Member) is { } old
                && old.Vote == vote
                && old.Counts.Renewals <= row.Renewals
                && database.Write(row.Member, old with { Counts = AsStored(row) })
            );

        public Task<bool> ClaimVoteAsync(NodeIdentity owner, long vote, NodeIdentity asker) =>
            Run(() =>
            {
                if (
                    Find(owner) is not { } old
                    || !(old.Vote == vote || (old.Vote == vote + 1 && old.Winner == asker))
                )
                {
                    return false;
                }

                database.Write(owner, old with { Vote = vote + 1, Winner = asker });
                database.VoteTaken?.Invoke();
                return true;
            });

        public Task<WitnessRow[]> ReadAsync(string cluster) =>
            Run(() =>
                (database._replica ?? database._rows)
                    .Values.Where(row => row.Cluster == cluster)
                    .Select(row => row.Counts)
                    .ToArray()
            );

        public Task<bool> DeleteAsync(NodeIdentity member) =>
            Run(() => Find(member) is not null && database.Write(member, null));

        private WitnessRow AsStored(WitnessRow row) =>
            database.WithoutReservations.Contains(process.Machine) ? row with { Reservations = null } : row;

        private Row? Find(NodeIdentity member) => database._rows.GetValueOrDefault(member);

        private Task<T> Run<T>(Func<T> statement) => database.Run(process, _thread, statement);
    }
}
