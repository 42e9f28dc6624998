namespace Swim.Caching.Tests.Simulated;

/// <summary>R24.1, R24.4: a witness whose reads fail while its renewals succeed.</summary>
public sealed class UnreadableTableTests : CacheTest
{
    [Fact]
    public void R24_4_A_row_that_can_no_longer_be_read_does_not_prolong_an_absence()
    {
        Options.MaxPartitionTime = TimeSpan.FromSeconds(40);
        var table = new Table();
        var lost = StartWith(table);
        var survivor = StartWith(table);
        Cluster.Run(15);
        Cluster.Split(lost.Machine);
        Read(30);
        Assert.True(MemberWitness.Of(survivor.Process.Context).Rows[lost.Machine.Identity].IsRenewed);

        table.RefusesReads = true;
        lost.Machine.Crash();
        Read(45);
        Fill(survivor);
        Read(Options.MaxStaleTime.TotalSeconds + 1);

        Assert.NotNull(survivor.Machine.Hint(SwimHintKind.WitnessFails));
        Assert.True(survivor.Has(Price));
    }

    private VirtualCache StartWith(Table table)
    {
        var cache = Start();
        MemberWitness.Attach(cache.Process.Context, table, cache.Process.Log);
        return cache;
    }

    private sealed class Table : IWitnessTable
    {
        private readonly Dictionary<NodeIdentity, WitnessRow> _rows = [];

        public string Name => "swim_witness";

        public bool RefusesReads { get; set; }

        public Task<long> RegisterAsync(string cluster, WitnessRow row, long vote, DateTimeOffset now)
        {
            _rows.TryAdd(row.Member, row);
            return Task.FromResult(vote);
        }

        public Task<bool> RenewAsync(WitnessRow row, long vote, DateTimeOffset now)
        {
            _rows[row.Member] = row;
            return Task.FromResult(true);
        }

        public Task<bool> ClaimVoteAsync(NodeIdentity owner, long vote, NodeIdentity asker) =>
            Task.FromResult(false);

        public Task<WitnessRow[]> ReadAsync(string cluster) =>
            RefusesReads
                ? Task.FromException<WitnessRow[]>(new TimeoutException("It timed out."))
                : Task.FromResult(_rows.Values.ToArray());

        public Task<bool> DeleteAsync(NodeIdentity member) => Task.FromResult(_rows.Remove(member));
    }
}
