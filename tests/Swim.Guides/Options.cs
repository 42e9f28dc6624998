namespace Swim.Guides;

/// <summary>What the command line asks for.</summary>
internal sealed record Options
{
    public const string Usage = """
        usage: Swim.Guides [--packages FOLDER] [--tool FILE] [--verbose] [PAGE.md ...]

        Runs the commands of these pages, or of all in docs/ and samples/, and compares their output with what the pages show.
        It needs Linux, root, iproute2, curl and jq. The exit code is 1 if a page fails, and 2 if it cannot run.

          --packages  uses these packages, and skips the commands that make them
          --tool      uses this swim, and skips the command that installs it
          --verbose   prints all commands with their output, and not only those of a page that fails
        """;

    public string? Packages { get; private init; }

    public string? Tool { get; private init; }

    public bool IsVerbose { get; private init; }

    public string[] Pages { get; private init; } = [];

    public static Options Parse(string[] arguments) =>
        arguments switch
        {
            [] => new Options(),
            ["--verbose", .. var rest] => Parse(rest) with { IsVerbose = true },
            ["--packages", var folder, .. var rest] => Parse(rest) with { Packages = Existing(folder) },
            ["--tool", var file, .. var rest] => Parse(rest) with { Tool = Existing(file) },
            [['-', ..] option, ..] => throw new GuideException(
                $"'{option}' is no option, or lacks its value.\n\n{Usage}"
            ),
            [var page, .. var rest] => Parse(rest).WithPage(Existing(page)),
        };

    private static string Existing(string path) =>
        Path.Exists(path) ? Path.GetFullPath(path) : throw new GuideException($"{path} does not exist.");

    private Options WithPage(string page) => this with { Pages = [page, .. Pages] };
}
