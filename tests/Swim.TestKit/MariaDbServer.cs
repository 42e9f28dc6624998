using System.Diagnostics;

namespace Swim.TestKit;

/// <summary>
/// A MariaDB server with a new database, on a free port of the loopback address. A test calls <see cref="Needs.MariaDb"/> first.
/// </summary>
public sealed class MariaDbServer : IAsyncDisposable
{
    public const string Missing =
        "There is no mariadbd on the PATH or in /usr/sbin. Install it, on Debian with `apt install mariadb-server`.";

    private const int MaxAttempts = 5;

    private readonly string _data = Directory.CreateTempSubdirectory("swim-mariadb-").FullName;
    private Process? _process;
    private int _port;

    private MariaDbServer() { }

    public static bool IsInstalled => FindProgram("mariadbd") is not null;

    public string ConnectionString => $"Server=127.0.0.1;Port={_port};User ID=root;Database=test";

    private string[] CommonArguments =>
        [
            "--no-defaults",
            $"--datadir={_data}",
            $"--user={Environment.UserName}",
            "--innodb-log-file-size=4M",
        ];

    /// <summary>Completes when the server accepts connections.</summary>
    public static async Task<MariaDbServer> StartAsync()
    {
        var server = new MariaDbServer();
        using var setup = Start(
            "mariadb-install-db",
            [.. server.CommonArguments, "--auth-root-authentication-method=normal"]
        );
        var errors = setup.StandardError.ReadToEndAsync();
        await setup.WaitForExitAsync().Within("mariadb-install-db ends", Deadline.Longest);
        Assert.True(setup.ExitCode == 0, $"mariadb-install-db has failed: {await errors}");

        // Another process can take the port before the server does.
        for (var attempt = 1; ; attempt++)
        {
            if (await server.ListenAsync().Within("MariaDB starts", Deadline.Longest) is not { } failure)
            {
                return server;
            }

            if (attempt == MaxAttempts)
            {
                await server.DisposeAsync();
                throw new InvalidOperationException($"MariaDB did not start: {failure}");
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is { } process)
        {
            process.Kill();
            await process.WaitForExitAsync().Within("MariaDB ends");
            process.Dispose();
        }

        Directory.Delete(_data, recursive: true);
    }

    private static string? FindProgram(string name) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Append("/usr/sbin")
            .Select(folder => Path.Combine(folder, name))
            .FirstOrDefault(File.Exists);

    private static Process Start(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(FindProgram(program)!, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var process = Process.Start(start)!;
        _ = process.StandardOutput.ReadToEndAsync();
        return process;
    }

    /// <summary>Returns null, or the log if the server has ended.</summary>
    private async Task<string?> ListenAsync()
    {
        _port = RedisServer.FreePort();
        _process?.Dispose();
        _process = Start(
            "mariadbd",
            // Some teams turn autocommit off, and a statement that is not committed is then lost without an error.
            [
                .. CommonArguments,
                "--autocommit=0",
                "--bind-address=127.0.0.1",
                $"--port={_port}",
                "--socket=server.sock",
            ]
        );
        var log = "";

        while (await _process.StandardError.ReadLineAsync() is { } line)
        {
            if (line.Contains("ready for connections", StringComparison.Ordinal))
            {
                // An unread log would block the server.
                _ = _process.StandardError.BaseStream.CopyToAsync(Stream.Null);
                return null;
            }

            log += $"{line}\n";
        }

        return log;
    }
}
