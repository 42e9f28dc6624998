namespace Swim.Host;

/// <summary>Reads the lines of a file of seeds in their order: a list, or a table as a spreadsheet saves it.</summary>
internal sealed class SeedTable
{
    private static readonly string[] HostTitles =
    [
        "seeds",
        "host",
        "hosts",
        "hostname",
        "address",
        "addresses",
        "ip",
        "host:port",
        "endpoint",
        "sep=",
    ];

    // Null without a row of titles. The port is -1 unless the titles name one column for it.
    private (int Host, int Port)? _columns;
    private bool _hasRows;

    /// <summary>The seeds of the next line, as texts.</summary>
    /// <exception cref="FormatException">The line has a number, and the titles do not say whether it is the port.</exception>
    public string[] Entries(string line)
    {
        // Not split at blanks: each word of a heading would be the name of a host.
        var cells = Array.ConvertAll(line.Split('#')[0].Split(',', ';', '\t'), TextFile.Bare);
        var filled = Array.FindAll(cells, cell => cell.Length > 0);

        if (!_hasRows && filled.Length > 1 && ColumnsOf(cells) is { } titled)
        {
            _columns = titled;
            return [];
        }

        if (filled.All(IsHostTitle) || (!_hasRows && filled.Any(IsPortTitle)))
        {
            return [];
        }

        _hasRows = true;
        return _columns switch
        {
            var (host, port) when Math.Max(host, port) >= cells.Length || cells[host] == "" => Untitled(
                filled
            ),
            (_, < 0) when filled.Any(IsNumber) => throw new FormatException(
                "Name one column 'port', or write HOST:PORT alone."
            ),
            (var host, < 0) => [cells[host]],
            var (host, port) => cells[port] == "" ? [cells[host]] : Untitled([cells[host], cells[port]]),
            null => Untitled(filled),
        };
    }

    private static (int Host, int Port)? ColumnsOf(string[] titles)
    {
        var ports = Array.FindAll(
            titles,
            title => title.Contains("port", StringComparison.OrdinalIgnoreCase) && !IsHostTitle(title)
        );
        var port = ports is [var only] ? Array.IndexOf(titles, only) : Array.FindIndex(titles, IsPortTitle);
        var host = Array.FindLastIndex(titles, title => title.Split(' ', '_').Any(IsHostTitle));
        var areWords = !titles.Any(title =>
            IsNumber(title) || (title.AsSpan().ContainsAny('.', ':') && !IsHostTitle(title))
        );
        return areWords && host >= 0 ? (host, port) : null;
    }

    /// <summary>A host with a number behind it, or else a list.</summary>
    private static string[] Untitled(string[] cells) =>
        Array.FindIndex(cells, IsNumber) is > 0 and var port
        && AddressText.Split(cells[port - 1], 0) is (var host, 0)
            ? [$"{host}:{cells[port]}"]
            : cells;

    private static bool IsHostTitle(string cell) =>
        HostTitles.Contains(cell, StringComparer.OrdinalIgnoreCase);

    private static bool IsPortTitle(string cell) => cell.Equals("port", StringComparison.OrdinalIgnoreCase);

    private static bool IsNumber(string cell) => cell.Length > 0 && cell.All(char.IsAsciiDigit);
}
