using Npgsql;
using Swim.Partitioning;

internal sealed class Invoices(JobRun run, IReadOnlyDictionary<string, DatabaseLock> locks) : IClusterJob
{
    public async Task RunAsync(CancellationToken stop)
    {
        var held = locks[run.Name];
        var time = (run.ScheduledAt ?? DateTimeOffset.UtcNow).UtcDateTime; // An extra run has no such time.
        await held.WriteAsync(WriteOnceAsync, stop);

        async Task WriteOnceAsync(NpgsqlConnection connection)
        {
            const string Sql = "INSERT INTO invoice_runs VALUES (@time, @token) ON CONFLICT DO NOTHING";
            await using var record = new NpgsqlCommand(Sql, connection);
            record.Parameters.AddWithValue("time", time);
            record.Parameters.AddWithValue("token", held.Token);

            if (await record.ExecuteNonQueryAsync(stop) == 1)
            {
                Console.WriteLine($"Writing the invoices for {time:u}");
                await Task.Delay(TimeSpan.FromSeconds(2), stop); // Your work, in the same transaction.
            }
        }
    }
}
