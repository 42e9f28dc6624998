using System.Diagnostics;

namespace Swim.TestKit;

/// <summary>
/// A PostgreSQL server with a new database, on a free port of the loopback address. A test calls <see cref="Needs.Postgres"/> first.
/// </summary>
public sealed class PostgresServer : IAsyncDisposable
{
    public const string Missing =
        "There is no initdb of PostgreSQL on the PATH or in /usr/lib/postgresql. Install it, on Debian with `apt install postgresql`.";

    private const string DebianFolder = "/usr/lib/postgresql";
    private const int MaxAttempts = 5;

    private static readonly string? Programs = FindPrograms();

    // The server's user creates it, because PostgreSQL refuses a folder of another owner.
    private readonly string _data = Path.Combine(
        IsRoot ? "/tmp" : Path.GetTempPath(),
        $"swim-postgres-{Guid.NewGuid():N}"
    );
    private readonly bool _hasSocketFile;
    private readonly bool _countsStatements;
    private int _port;

    private PostgresServer(bool hasSocketFile, bool countsStatements) =>
        (_hasSocketFile, _countsStatements) = (hasSocketFile, countsStatements);

    public static bool IsInstalled => Programs is not null;

    public string ConnectionString => $"Host=127.0.0.1;Port={_port};Username=swim;Database=postgres";

    /// <summary>Connects through the socket file, if the server was started with one.</summary>
    public string SocketConnectionString => $"Host={_data};Port={_port};Username=swim;Database=postgres";

    private static bool IsRoot => !OperatingSystem.IsWindows() && Environment.IsPrivilegedProcess;

    /// <summary>Completes when the server accepts connections.</summary>
    /// <param name="hasSocketFile">Also listens on a Unix socket, which needs a short temporary folder without a blank.</param>
    /// <param name="countsStatements">Loads the library of the extension <c>pg_stat_statements</c>.</param>
    public static async Task<PostgresServer> StartAsync(
        bool hasSocketFile = false,
        bool countsStatements = false
    )
    {
        var server = new PostgresServer(hasSocketFile, countsStatements);
        var failure = await server.RunAsync(
            "initdb",
            "--auth=trust",
            "--username=swim",
            "--no-sync",
            "--no-locale"
        );
        Assert.True(failure is null, $"initdb has failed: {failure}");

        // Another process can take the port before the server does.
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            failure = await server.ListenAsync();

            if (failure is null)
            {
                return server;
            }
        }

        await server.DisposeAsync();
        throw new InvalidOperationException($"PostgreSQL did not start: {failure}");
    }

    public async ValueTask DisposeAsync()
    {
        await RunAsync("pg_ctl", "stop", "--mode=immediate");
        Directory.Delete(_data, recursive: true);
    }

    private static string? FindPrograms() =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Concat(
                Directory.Exists(DebianFolder)
                    ? Directory.GetDirectories(DebianFolder).Select(version => Path.Combine(version, "bin"))
                    : []
            )
            .FirstOrDefault(folder => File.Exists(Path.Combine(folder, "initdb")));

    private async Task<string?> ListenAsync()
    {
        _port = RedisServer.FreePort();
        var log = Path.Combine(_data, "server.log");
        var sockets = _hasSocketFile ? _data : "";
        var settings =
            $"-p {_port} -c listen_addresses=127.0.0.1 -c unix_socket_directories={sockets} -c fsync=off"
            + (_countsStatements ? " -c shared_preload_libraries=pg_stat_statements" : "");
        var failure = await RunAsync("pg_ctl", "start", "--wait", "--log", log, "--options", settings);
        return failure is not null && File.Exists(log) ? await File.ReadAllTextAsync(log) : failure;
    }

    /// <summary>Runs a program of PostgreSQL. Returns null, or its errors if it has failed.</summary>
    private async Task<string?> RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(Path.Combine(Programs!, program), [.. arguments, "--pgdata", _data])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Path.GetDirectoryName(_data),
            // PostgreSQL does not run as root.
            UserName = IsRoot ? "daemon" : "",
        };
        using var process = Process.Start(start)!;
        _ = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync().Within($"{program} ends", Deadline.Longest);
        return process.ExitCode == 0 ? null : await errors.Within($"{program} says why it has failed");
    }
}
