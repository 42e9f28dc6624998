using System.Text.RegularExpressions;

namespace Swim.Guides;

/// <summary>Reads the steps of a Markdown page. README.md in this folder describes what it understands.</summary>
internal sealed partial class GuideParser
{
    private const string SaveAs = "save as ";
    private const string InsertInto = "insert into ";
    private const string NotRun = "not run, because ";
    private const string InClone = "in the clone";
    private const string NoCluster = "the members do not meet";
    private const string SolePrinter = "only one terminal keeps printing";

    private static readonly Dictionary<string, string> Signals = new()
    {
        ["interrupt"] = "INT",
        ["kill"] = "KILL",
        ["pause"] = "STOP",
        ["resume"] = "CONT",
    };

    private readonly List<Step> _steps = [];

    // The instructions since the last block, which apply to the next one.
    private readonly List<string> _instructions = [];

    public static List<Step> Parse(string page)
    {
        if (MistypedInstruction().Match(page) is { Success: true } mistyped)
        {
            throw new GuideException($"Write '{mistyped}' as '<!-- test: ... -->', on a line of its own.");
        }

        var parser = new GuideParser();

        foreach (Match part in Part().Matches(page))
        {
            var line = page.AsSpan(0, part.Index).Count('\n') + 1;

            if (part.Groups["instruction"] is { Success: true } instruction)
            {
                parser.AddInstruction(line, instruction.Value);
            }
            else
            {
                var indent = part.Groups["indent"].Value;
                var content = Regex.Replace(part.Groups["content"].Value, $"(?m)^{indent}", "");
                parser.AddBlock(line, part.Groups["language"].Value, content);
            }
        }

        return parser._instructions is [var unused, ..]
            ? throw new GuideException($"No block follows the instruction '{unused}'.")
            : parser._steps;
    }

    private void AddInstruction(int line, string text)
    {
        if (text.Split(' ') is [var verb, var target] && Signals.TryGetValue(verb, out var signal))
        {
            _steps.Add(new SendSignal(line, signal, target));
        }
        else if (text == "start PostgreSQL")
        {
            _steps.Add(new StartPostgres(line));
        }
        else
        {
            _instructions.Add(text);
        }
    }

    private void AddBlock(int line, string language, string content)
    {
        if (language == "")
        {
            throw new GuideException(
                $"The block at line {line} needs a language, such as sh, console or text."
            );
        }

        _steps.AddRange(StepsOf(line, language, content));

        if (_instructions is [var unused, ..])
        {
            throw new GuideException(
                $"The instruction '{unused}' means nothing for the block at line {line}."
            );
        }
    }

    private List<Step> StepsOf(int line, string language, string content)
    {
        if (Take(NotRun) is { } reason)
        {
            return [new Skip(line, reason)];
        }

        if (Take(SaveAs) is { } name)
        {
            return [new WriteFile(line, name, content)];
        }

        if (Take(InsertInto) is { } place)
        {
            return place.Split(" before ", 2) is [var file, var text]
                ? [new InsertLines(line, file, text, content)]
                : throw new GuideException($"Write '{InsertInto}FILE before TEXT' at line {line}.");
        }

        var lines = content.Replace("\\\n", "").Split('\n');

        return language switch
        {
            "csharp" => [new WriteProgram(line, content)],
            "sh" => ShellSteps(line, lines),
            "console" => ConsoleSteps(line, lines),
            "text" => OutputSteps(line, lines),
            "bash" or "shell" => throw new GuideException($"Write sh as the language at line {line}."),
            _ => [],
        };
    }

    private List<Step> ShellSteps(int line, string[] lines)
    {
        var isInClone = Take(InClone) is not null;
        var doMeet = Take(NoCluster) is null;
        List<Step> steps = [];

        foreach (var command in lines.Where(command => command.Length > 0))
        {
            if (!LastingCommand().IsMatch(command))
            {
                steps.Add(new RunCommand(line, command, null, isInClone));
                continue;
            }

            steps.Add(new StartTerminal(line, command, isInClone));

            // A reader needs a moment to change terminals. On two cores, a member that is still joining could warn that it runs late
            // if the next `dotnet run` began in the same instant.
            if (doMeet)
            {
                steps.Add(new AwaitCluster(line));
            }
        }

        return steps;
    }

    private List<Step> ConsoleSteps(int line, string[] lines)
    {
        if (!IsCommand(lines[0]))
        {
            throw new GuideException($"The console block at line {line} must begin with '$ ' and a command.");
        }

        var isInClone = Take(InClone) is not null;

        return
        [
            .. from entry in lines.Index()
            where IsCommand(entry.Item)
            let output = new ExpectedOutput([
                .. lines.Skip(entry.Index + 1).TakeWhile(next => !IsCommand(next)),
            ])
            select new RunCommand(line, entry.Item[2..], output.IsEmpty ? null : output, isInClone),
        ];

        static bool IsCommand(string text) => text.StartsWith("$ ", StringComparison.Ordinal);
    }

    private List<Step> OutputSteps(int line, string[] lines)
    {
        if (Take(SolePrinter) is not null)
        {
            return [new AwaitSoleOutput(line, new ExpectedOutput(lines))];
        }

        if (_instructions is not [var text] || Prints().Match(text) is not { Success: true } match)
        {
            return [];
        }

        _instructions.Clear();
        int? terminal = int.TryParse(match.Groups["number"].Value, out var number) ? number : null;
        return [new AwaitOutput(line, terminal, new ExpectedOutput(lines))];
    }

    /// <summary>Removes the instruction that begins with these words, and returns the rest of that instruction, or null if there is none.</summary>
    private string? Take(string beginning)
    {
        var found = _instructions.Find(text => text.StartsWith(beginning, StringComparison.Ordinal));
        return found is not null && _instructions.Remove(found) ? found[beginning.Length..] : null;
    }

    [GeneratedRegex(
        @"^ *<!-- test: (?<instruction>[^\n]*?) -->$|^(?<indent> *)```(?<language>\w*)\n(?<content>.*?)^ *```$",
        RegexOptions.Multiline | RegexOptions.Singleline
    )]
    private static partial Regex Part();

    [GeneratedRegex(@"^(?! *<!-- test: .* -->$).*<!--\s*[Tt]est.*", RegexOptions.Multiline)]
    private static partial Regex MistypedInstruction();

    [GeneratedRegex(@"^(\w+=\S+ )*(dotnet run|swim agent|nginx)\b")]
    private static partial Regex LastingCommand();

    [GeneratedRegex(@"^(a terminal|terminal (?<number>\d+)) prints$")]
    private static partial Regex Prints();
}
