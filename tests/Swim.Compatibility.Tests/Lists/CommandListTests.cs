using System.Text.RegularExpressions;
using Microsoft.FSharp.Core;

namespace Swim.Compatibility.Tests.Lists;

/// <summary>What can be typed after <c>swim</c>, as its help says.</summary>
public sealed partial class CommandListTests
{
    [Fact]
    public async Task Every_command_option_and_argument_of_the_release_can_still_be_typed()
    {
        var main = await PrintedAsync("--help");
        var topics = PrintedAsync("help");
        var commands = Command().Matches(main).Select(match => match.Groups["name"].Value).ToList();

        ReleasedList.AssertKept(
            "commands",
            [
                .. commands,
                .. Words("", main),
                .. commands.SelectMany(command => Words(command, HelpOf(command))),
                .. Topic().Matches(await topics).Select(match => $"help {match.Groups["name"].Value}"),
            ]
        );
    }

    private static async Task<string> PrintedAsync(string line)
    {
        var (code, output, errors) = await SwimCommand.RunAsync(line, Path.GetTempPath());
        Assert.True(code == 0, errors);
        return output;
    }

    /// <summary>What <c>swim COMMAND --help</c> prints, without a process for each.</summary>
    private static string HelpOf(string command) =>
        (string)
            Assembly
                .LoadFrom(BuiltProgram.PathOf("tools/Swim.Cli", "swim"))
                .GetType("Swim.Cli.CommandLine")!
                .GetMethod("help")!
                .Invoke(null, [FSharpOption<string>.Some(command)])!;

    /// <summary>The options and arguments in a help, each with what it takes.</summary>
    private static IEnumerable<string> Words(string command, string help) =>
        from match in Option().Matches(help)
        from name in match.Groups["names"].Value.Split(", ")
        let isSeveral = match.Groups["several"].Success
        let isOptional = match.Groups["optional"].Success && !isSeveral
        from value in Values(match.Groups["value"].Value, isSeveral).Concat(isOptional ? [""] : [])
        select string.Join(' ', new[] { command, name, value }.Where(word => word.Length > 0));

    /// <summary>What an option takes: the words that can be typed, or any value. The name of a value in the help may change.</summary>
    private static IEnumerable<string> Values(string placeholder, bool isSeveral) =>
        placeholder.Length == 0
            ? [""]
            :
            [
                "VALUE",
                .. isSeveral ? ["VALUE..."] : Array.Empty<string>(),
                .. placeholder.Contains('|') ? placeholder.Split('|') : [],
            ];

    [GeneratedRegex("^    (?<name>[a-z]+) <options>", RegexOptions.Multiline)]
    private static partial Regex Command();

    // As in "--help, -h", "--bind <ADDRESS:PORT>", "--tag [<KEY=VALUE>...]", "--flag [<true|false>]" and "<FILE>".
    [GeneratedRegex(
        @"^    (?=[-<])(?<names>-[a-z-]+(, -[a-z-]+)*)?( ?(?<optional>\[)?<(?<value>[^>]+)>(?<several>\.\.\.)?)?",
        RegexOptions.Multiline
    )]
    private static partial Regex Option();

    [GeneratedRegex("^    (?<name>[a-z-]+)  ", RegexOptions.Multiline)]
    private static partial Regex Topic();
}
