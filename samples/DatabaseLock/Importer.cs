using Npgsql;
using Swim.Partitioning;

internal sealed class Importer(IClusterLeader leader, IReadOnlyDictionary<string, DatabaseLock> locks)
    : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stop)
    {
        while (true)
        {
            using var leadership = await leader.WaitForLeadershipAsync(stop);

            try
            {
                await ImportAsync("feed", locks["feed"], leadership.Ended);
            }
            catch (Exception exception)
            {
                Console.WriteLine($"The import has stopped. {exception.Message}");
                var pause = Task.Delay(TimeSpan.FromSeconds(1), leadership.Ended);
                await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    public static async Task ImportAsync(string source, DatabaseLock held, CancellationToken stop)
    {
        while (true)
        {
            await held.WriteAsync(InsertAsync, stop);
            await Task.Delay(TimeSpan.FromSeconds(1), stop);
        }

        async Task InsertAsync(NpgsqlConnection connection)
        {
            await using var insert = new NpgsqlCommand(
                "INSERT INTO imports VALUES (@source, @token)",
                connection
            );
            insert.Parameters.AddWithValue("source", source);
            insert.Parameters.AddWithValue("token", held.Token);
            await insert.ExecuteNonQueryAsync(stop);
        }
    }
}
