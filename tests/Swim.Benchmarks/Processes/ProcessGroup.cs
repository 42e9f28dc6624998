using System.Text.Json;
using Swim.TestKit;

namespace Swim.Benchmarks;

/// <summary>Further processes of this program, each of which answers a line of JSON with one line, through <see cref="CommandLoop"/>.</summary>
/// <param name="mode">The first argument of each process.</param>
/// <param name="name">What an error calls the group.</param>
internal abstract class ProcessGroup<TCommand>(string mode, string name) : ProcessCluster<ChildProcess>
{
    /// <summary>Lets the members clean up for ten seconds before it kills them.</summary>
    public override async ValueTask DisposeAsync()
    {
        foreach (var member in Members)
        {
            member.CloseInput();
        }

        foreach (Task exiting in Members.Select(member => member.ExitAsync(TimeSpan.FromSeconds(10))))
        {
            await exiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await base.DisposeAsync();
    }

    /// <summary>Starts the next member, sends it its setup, and returns the address with which it answers.</summary>
    protected Task<string> StartMemberAsync<TSetup>(TSetup setup)
    {
        string[] command = ["dotnet", typeof(CommandLoop).Assembly.Location, mode, CommandLoop.Option];
        Add(new ChildProcess(command, Timeout.InfiniteTimeSpan, showsErrors: true));
        return ExchangeAsync<string>(Started.Count - 1, JsonSerializer.Serialize(setup));
    }

    /// <exception cref="BenchmarkException">The member has failed or ended.</exception>
    protected Task<TAnswer> AskAsync<TAnswer>(int member, TCommand command) =>
        ExchangeAsync<TAnswer>(member, JsonSerializer.Serialize(command));

    protected Task<TAnswer[]> AskAllAsync<TAnswer>(IEnumerable<int> asked, TCommand command) =>
        Task.WhenAll(asked.Select(member => AskAsync<TAnswer>(member, command)));

    private async Task<TAnswer> ExchangeAsync<TAnswer>(int member, string line)
    {
        var process = this[member];
        string? answer = null;

        try
        {
            await process.TypeAsync(line);
            answer = await process.ReadLineAsync();
            return JsonSerializer.Deserialize<TAnswer>(answer ?? "")!;
        }
        catch (Exception exception) when (exception is JsonException or IOException)
        {
            throw new BenchmarkException($"Member {member} of {name} failed. {answer ?? "It has ended."}");
        }
    }
}
