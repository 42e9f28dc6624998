namespace Swim.Guides;

/// <summary>One thing that a guide asks its reader to do or to see, with the line at which the page says so.</summary>
internal closed record Step(int Line);

/// <summary>Replaces <c>Program.cs</c>, after stopping the former program.</summary>
internal sealed record WriteProgram(int Line, string Code) : Step(Line);

internal sealed record WriteFile(int Line, string Name, string Content) : Step(Line);

/// <summary>Puts lines into a file, before the first line that contains a text.</summary>
internal sealed record InsertLines(int Line, string Name, string Before, string Content) : Step(Line);

/// <summary>Runs a command to its end. If the page shows no output, the command must exit with 0.</summary>
internal sealed record RunCommand(int Line, string Command, ExpectedOutput? Output, bool IsInClone)
    : Step(Line);

/// <summary>Starts a member or a proxy in a terminal of its own, where it keeps running.</summary>
internal sealed record StartTerminal(int Line, string Command, bool IsInClone) : Step(Line);

/// <summary>Waits until all running terminals have logged each other as up.</summary>
internal sealed record AwaitCluster(int Line) : Step(Line);

/// <summary>Waits for output of the terminal with this number, or of any if it is null.</summary>
internal sealed record AwaitOutput(int Line, int? Terminal, ExpectedOutput Output) : Step(Line);

/// <summary>Waits until a terminal has printed this output twice, and requires that no other has printed it.</summary>
internal sealed record AwaitSoleOutput(int Line, ExpectedOutput Output) : Step(Line);

/// <summary>Sends a signal. The target is the number of a terminal, <c>it</c> or <c>all</c>.</summary>
internal sealed record SendSignal(int Line, string Signal, string Target) : Step(Line);

internal sealed record StartPostgres(int Line) : Step(Line);

/// <summary>A block of commands that cannot run here. The report lists it with its reason.</summary>
internal sealed record Skip(int Line, string Reason) : Step(Line);

/// <summary>A page is malformed, or one of its steps did not go as it says.</summary>
internal sealed class GuideException(string message) : Exception(message);
