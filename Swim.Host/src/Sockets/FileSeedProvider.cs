namespace Swim.Host;

/// <summary>
/// A seed provider that reads seeds from a file, one <c>HOST:PORT</c> per line, and watches the file for
/// changes.
/// </summary>
/// <remarks>
/// Empty lines and comments after <c>#</c> are ignored. An invalid line is skipped and reported in
/// <see cref="ISwimCluster.Hints"/>, and a missing file is reported there too. When the file changes, the
/// node contacts its seeds immediately.
/// </remarks>
public sealed class FileSeedProvider : ISeedProvider, IDisposable
{
    // More than a cluster needs. A file with more is a mistake that would cause a storm of packets.
    private const int MaxSeeds = 1000;
    private const int MaxBytes = 1 << 20;

    private readonly string _path;
    private readonly WatchedFile _watched;

    /// <summary>Creates a seed provider for a file, and starts watching the file.</summary>
    /// <param name="path">The path of the file.</param>
    /// <exception cref="ArgumentException">The path is empty.</exception>
    public FileSeedProvider(string path)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        _path = Path.GetFullPath(path);

        _watched = new WatchedFile(_path, () => SeedsChanged?.Invoke(this, EventArgs.Empty));
    }

    /// <inheritdoc/>
    public event EventHandler? SeedsChanged;

    /// <summary>The first fault of the file when it was read last; null if it had none.</summary>
    internal string? Fault { get; private set; }

    /// <summary>Reads the seeds from the file. Returns an empty list if the file does not exist.</summary>
    /// <param name="cancellationToken">Cancels reading the file.</param>
    /// <exception cref="FormatException">
    /// The file has invalid lines only, or more than 1,000 seeds; the message says which.
    /// </exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public async ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
        await Task.Run(Parse, cancellationToken).ConfigureAwait(false);

    /// <summary>Stops watching the file.</summary>
    public void Dispose() => _watched.Dispose();

    /// <summary>The seeds for a node, to which each fault of the file is a hint.</summary>
    internal ProvidedSeeds Read()
    {
        try
        {
            return new(Parse(), Fault);
        }
        catch (Exception exception) when (exception is FormatException || TextFile.IsFault(exception))
        {
            return new(null, exception.Message);
        }
    }

    private static SeedAddress ParseLine(string line) =>
        line.Split([',', ';', '\t'], 2, StringSplitOptions.TrimEntries) switch
        {
            [var seed] => SeedAddress.Parse(seed),
            [not "" and var text, not "" and var port]
                when port.All(char.IsAsciiDigit) && AddressText.Split(text, 0) is (var host, 0) =>
                SeedAddress.Parse($"{host}:{port}"),
            _ => throw new FormatException(
                "Write one seed in each line, as HOST:PORT or HOST,PORT, without headings or further columns. A comment begins with #."
            ),
        };

    private List<SeedAddress> Parse()
    {
        // Docker makes a folder where it is told to mount a file that is missing.
        if (!File.Exists(_path))
        {
            Fault =
                $"{_path} does not exist, or is no file. Make it, or correct the path of the file of seeds.";
            return [];
        }

        var lines = TextFile.ReadLines(_path, "seeds", MaxBytes);
        var (seeds, faults) = (new List<SeedAddress>(), new List<string>());

        for (var number = 1; number <= lines.Length && faults.Count < MaxSeeds; number++)
        {
            try
            {
                if (lines[number - 1].Split('#')[0].TrimEnd() is not "" and var line)
                {
                    seeds.Add(ParseLine(line));
                }
            }
            catch (FormatException exception)
            {
                faults.Add($"Line {number} of {_path} is invalid. {exception.Message}");
            }
        }

        Fault = faults.FirstOrDefault();
        return seeds.Count switch
        {
            0 when Fault is { } fault => throw new FormatException(fault),
            > MaxSeeds => throw new FormatException(
                $"A file of seeds can have at most {MaxSeeds} seeds, but {_path} has {seeds.Count}."
            ),
            _ => seeds,
        };
    }
}
