using Microsoft.Data.Sqlite;

namespace Swim.Scenarios.JobFaults;

/// <summary>The witness of a cluster. It is a SQLite file, so each machine reaches it in every network fault.</summary>
internal sealed class WitnessFile : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swim-witness-");
    private readonly SqliteConnection _connection;

    public WitnessFile()
    {
        _connection = new SqliteConnection(ConnectionString);
        _connection.Open();

        // A write-ahead log lets readers and writers run side by side, like those of a database server.
        using var command = _connection.CreateCommand();
        command.CommandText = "PRAGMA journal_mode = WAL";
        command.ExecuteNonQuery();
    }

    public string ConnectionString => $"Data Source={Path.Combine(_folder.FullName, "witness.db")}";

    /// <summary>Keeps the members from writing until the result is disposed.</summary>
    public IDisposable Lock() => _connection.BeginTransaction(deferred: false);

    public void Dispose()
    {
        SqliteConnection.ClearPool(_connection);
        _connection.Dispose();
        _folder.Delete(recursive: true);
    }
}
