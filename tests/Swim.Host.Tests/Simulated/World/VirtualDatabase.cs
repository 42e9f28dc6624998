namespace Swim.Host.Tests.Simulated;

/// <summary>The database of a virtual cluster with the table of the witness. A statement and its reply each take time, and can be lost.</summary>
internal sealed class VirtualDatabase(VirtualCluster cluster)
{
    // The table before each recent write, for a failover.
    private readonly List<(double At, Dictionary<NodeIdentity, Row> Before)> _writes = [];
    private Dictionary<NodeIdentity, Row> _rows = [];

    private enum Fault
    {
        None,
        Down,
        Slow,
        OneSide,
        FailOver,
        Emptied,
    }

    public bool IsDown { get; set; }

    /// <summary>The machines that cannot reach it.</summary>
    public HashSet<VirtualMachine> Unreached { get; } = [];

    /// <summary>The longest time of a statement, and of its reply.</summary>
    public double Seconds { get; set; } = 0.002;

    /// <summary>The time that each of the two takes besides that.</summary>
    public double LeastSeconds { get; set; }

    public double TimeoutSeconds { get; set; } = 3;

    public int Statements { get; private set; }

    /// <summary>Is called after each statement that has given a seat.</summary>
    public Action? SeatTaken { get; set; }

    public void Attach(VirtualProcess process, VirtualMachine machine) =>
        MemberWitness.Attach(process.Context, new Connection(this, process, machine), process.Log);

    public void Heal()
    {
        IsDown = false;
        Seconds = 0.002;
        Unreached.Clear();
    }

    /// <summary>A replica takes over that lacks the writes of the last seconds.</summary>
    public void FailOver(double lostSeconds)
    {
        _rows = _writes.Find(write => write.At >= cluster.Seconds - lostSeconds).Before ?? _rows;
        _writes.Clear();
    }

    /// <summary>Begins a random fault, or none, at some time within these seconds. It lasts until their end.</summary>
    public void Disturb(double seconds, Action<string> tell)
    {
        var fault = cluster.Draw(Enum.GetValues<Fault>());
        var side = cluster.Machines.Where(_ => cluster.Random.Next(2) == 0).ToList();
        cluster.After(cluster.Draw([0, 0, 0.1, 0.3, 0.6]) * seconds, Begin);
        cluster.After(seconds, Heal);

        void Begin()
        {
            tell($"the database: {fault}; one side is {string.Join(' ', side.Select(one => one.Number))}");
            IsDown = fault == Fault.Down;
            Seconds = fault == Fault.Slow ? cluster.Draw([1, 2, 10]) : Seconds;
            Unreached.UnionWith(fault == Fault.OneSide ? side : []);
            FailOver(fault == Fault.FailOver ? 0.9 : -1);
            _rows = fault == Fault.Emptied ? [] : _rows;
        }
    }

    /// <summary>Whether the application on a machine can change data.</summary>
    public bool Serves(VirtualMachine machine) => !IsDown && !Unreached.Contains(machine);

    public void DropRows() => _rows = [];

    /// <summary>Puts another number into one column of a random row.</summary>
    public void DamageRow()
    {
        var (member, row) = cluster.Draw(_rows.ToList());
        var number = Damage.AnyNumber(cluster.Random);
        _rows[member] = cluster.Random.Next(3) switch
        {
            0 => row with { Seat = number },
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

    private Task<T> Run<T>(VirtualProcess process, VirtualMachine machine, Func<T> statement)
    {
        var result = new TaskCompletionSource<T>();
        Statements++;
        cluster.After(
            TimeoutSeconds,
            () => End(() => result.TrySetException(new TimeoutException("It timed out.")))
        );
        Travel(() =>
        {
            var value = statement();
            Travel(() => End(() => result.TrySetResult(value)));
        });
        return result.Task;

        void End(Action end) => process.Scheduler.Post(end);

        void Travel(Action arrive) =>
            cluster.After(
                LeastSeconds + (Seconds * cluster.Random.NextDouble()),
                () => (Serves(machine) ? arrive : null)?.Invoke()
            );
    }

    private sealed record Row(string Cluster, WitnessRow Counts, long Seat, NodeIdentity? Winner);

    private sealed class Connection(VirtualDatabase database, VirtualProcess process, VirtualMachine machine)
        : IWitnessTable
    {
        public string Name => "swim_witness";

        public Task<long> RegisterAsync(string cluster, WitnessRow row, long seat, DateTimeOffset now) =>
            Run(() =>
            {
                if (Find(row.Member) is null)
                {
                    database.Write(row.Member, new Row(cluster, row, seat, null));
                }

                return Find(row.Member)!.Seat;
            });

        public Task<bool> RenewAsync(WitnessRow row, long seat, DateTimeOffset now) =>
            Run(() =>
                Find(row.Member) is { } old
                && old.Seat == seat
                && old.Counts.Renewals <= row.Renewals
                && database.Write(row.Member, old with { Counts = row })
            );

        public Task<bool> TakeSeatAsync(NodeIdentity owner, long seat, NodeIdentity asker) =>
            Run(() =>
            {
                if (
                    Find(owner) is not { } old
                    || !(old.Seat == seat || (old.Seat == seat + 1 && old.Winner == asker))
                )
                {
                    return false;
                }

                database.Write(owner, old with { Seat = seat + 1, Winner = asker });
                database.SeatTaken?.Invoke();
                return true;
            });

        public Task<WitnessRow[]> ReadAsync(string cluster) =>
            Run(() =>
                database._rows.Values.Where(row => row.Cluster == cluster).Select(row => row.Counts).ToArray()
            );

        public Task<bool> DeleteAsync(NodeIdentity member) =>
            Run(() => Find(member) is not null && database.Write(member, null));

        private Row? Find(NodeIdentity member) => database._rows.GetValueOrDefault(member);

        private Task<T> Run<T>(Func<T> statement) => database.Run(process, machine, statement);
    }
}
