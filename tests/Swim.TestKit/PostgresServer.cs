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

    // The data folder. The server's user creates the folder, because PostgreSQL refuses a folder of another owner.
    private readonly string _data = Path.Combine(
        IsRoot ? "/tmp" : Path.GetTempPath(),
        $"swim-postgres-{Guid.NewGuid():N}"
    );
    private readonly bool _hasSocketFile;
    private readonly bool _countsStatements;
    private readonly Machine? _machine;
    private readonly bool _isDurable;
    private int _port;

    private PostgresServer(bool hasSocketFile, bool countsStatements, Machine? machine, bool isDurable) =>
        (_hasSocketFile, _countsStatements, _machine, _isDurable) = (
            hasSocketFile,
            countsStatements,
            machine,
            isDurable
        );

    public static bool IsInstalled => Programs is not null;

    public string ConnectionString => $"Host={Address};Port={_port};Username=swim;Database=postgres";

    /// <summary>Connects through the socket file, if the server was started with one.</summary>
    public string SocketConnectionString => $"Host={_data};Port={_port};Username=swim;Database=postgres";

    private static bool IsRoot => !OperatingSystem.IsWindows() && Environment.IsPrivilegedProcess;

    private string Address => _machine?.Address ?? "127.0.0.1";

    /// <summary>Completes when the server accepts connections.</summary>
    /// <param name="hasSocketFile">Also listens on a Unix socket, which needs a short temporary folder without a blank.</param>
    /// <param name="countsStatements">Loads the library of the extension <c>pg_stat_statements</c>.</param>
    /// <param name="machine">The network namespace in which it listens, in place of the loopback address. That needs root.</param>
    /// <param name="isDurable">Waits for the disk at each commit, as a server in production does.</param>
    public static async Task<PostgresServer> StartAsync(
        bool hasSocketFile = false,
        bool countsStatements = false,
        Machine? machine = null,
        bool isDurable = false
    )
    {
        var server = new PostgresServer(hasSocketFile, countsStatements, machine, isDurable);
        var failure = await server.RunAsync(
            "initdb",
            "--auth=trust",
            "--username=swim",
            "--no-sync",
            "--no-locale"
        );
        Assert.True(failure is null, $"initdb has failed: {failure}");

        if (machine is not null)
        {
            File.AppendAllText(Path.Combine(server._data, "pg_hba.conf"), "host all all samenet trust\n");
        }

        // Another process can take the port before the server does.
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            server._port = RedisServer.FreePort();
            failure = await server.ListenAsync();

            if (failure is null)
            {
                return server;
            }
        }

        await server.DisposeAsync();
        throw new InvalidOperationException($"PostgreSQL did not start: {failure}");
    }

    /// <summary>Ends the server without a checkpoint, as a crash does.</summary>
    public Task StopAsync() => RunAsync("pg_ctl", "stop", "--mode=immediate");

    /// <summary>Starts a stopped server with the same data and port.</summary>
    public async Task StartAgainAsync()
    {
        var failure = await ListenAsync();
        Assert.True(failure is null, $"PostgreSQL did not start again: {failure}");
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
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
        var log = Path.Combine(_data, "server.log");
        var sockets = _hasSocketFile ? _data : "";
        var settings =
            $"-p {_port} -c listen_addresses={Address} -c unix_socket_directories={sockets}"
            + (_isDurable ? "" : " -c fsync=off")
            + (_countsStatements ? " -c shared_preload_libraries=pg_stat_statements" : "");
        var failure = await RunAsync("pg_ctl", "start", "--wait", "--log", log, "--options", settings);
        return failure is not null && File.Exists(log) ? await File.ReadAllTextAsync(log) : failure;
    }

    /// <summary>Runs a program of PostgreSQL. Returns null, or its errors if it has failed.</summary>
    private async Task<string?> RunAsync(string program, params string[] arguments)
    {
        // Only root can enter a namespace, so the user changes after that.
        string[] prefix = _machine is null
            ? []
            : [.. _machine.Enter, "setpriv", "--reuid=daemon", "--regid=daemon", "--clear-groups"];
        string[] command = [.. prefix, Path.Combine(Programs!, program), .. arguments, "--pgdata", _data];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Path.GetDirectoryName(_data),
            // PostgreSQL does not run as root.
            UserName = IsRoot && _machine is null ? "daemon" : "",
        };
        using var process = Process.Start(start)!;
        _ = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync().Within($"{program} ends", Deadline.Longest);
        return process.ExitCode == 0 ? null : await errors.Within($"{program} says why it has failed");
    }

    /// <summary>A network namespace.</summary>
    /// <param name="Enter">The words that go before a command to run it there.</param>
    /// <param name="Address">Its IP address.</param>
    public sealed record Machine(string[] Enter, string Address);
}
