using System.Text.Json;

namespace Swim.Benchmarks;

/// <summary>A member's end of a <see cref="ProcessGroup{TCommand}"/>. It ends when its input closes, so it does not outlive a benchmark that is killed.</summary>
internal static class CommandLoop
{
    /// <summary>The second argument of each process.</summary>
    public const string Option = "--as-member";

    /// <summary>Reads the setup from the first line of the input. Returns null if the benchmark has ended before sending that line.</summary>
    public static TSetup? ReadSetup<TSetup>()
        where TSetup : class
    {
        if (Console.ReadLine() is not { } line)
        {
            return null;
        }

        // Ctrl+C ends the benchmark, which closes the input, so that this process can clean up.
        Console.CancelKeyPress += (_, press) => press.Cancel = true;
        return JsonSerializer.Deserialize<TSetup>(line);
    }

    /// <summary>Answers the setup with this address, and then each command with its result.</summary>
    public static Task RunAsync<TCommand>(string address, Func<TCommand, Task<object>> carryOut)
    {
        Console.WriteLine(JsonSerializer.Serialize(address));

        // Reading blocks, so it must not take a thread from the pool that is being measured.
        return Task.Factory.StartNew(
            ReadCommands,
            default,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

        void ReadCommands()
        {
            while (Console.ReadLine() is { } line)
            {
                _ = AnswerAsync(JsonSerializer.Deserialize<TCommand>(line)!, carryOut);
            }
        }
    }

    /// <summary>A failure is answered with its text, which is no JSON.</summary>
    private static async Task AnswerAsync<TCommand>(TCommand command, Func<TCommand, Task<object>> carryOut)
    {
        try
        {
            Console.WriteLine(JsonSerializer.Serialize(await carryOut(command)));
        }
        catch (Exception exception)
        {
            Console.WriteLine($"{exception.GetType().Name}: {exception.Message.ReplaceLineEndings(" ")}");
        }
    }
}
