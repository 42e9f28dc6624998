using Swim.TestKit;

namespace Swim.Benchmarks.Messages;

/// <summary>Compares Swim's direct messages with Redis. <c>measurements/messages.md</c> has the method and the figures.</summary>
internal static class MessagesMode
{
    public static Task<int> RunAsync(string[] arguments) =>
        RunAsync(arguments, new MessagesOptions(), MessagesOptions.Usage, StartCarrierAsync);

    /// <summary>Returns 1 if a message was lost or a member failed, and 2 for a wrong option.</summary>
    public static async Task<int> RunAsync(
        string[] arguments,
        MessagesOptions defaults,
        string usage,
        Func<Setup, Receiver, Task<ICarrier>> startCarrier
    )
    {
        try
        {
            if (arguments is [CommandLoop.Option])
            {
                await MemberProgram.RunAsync(startCarrier);
                return 0;
            }

            var options = defaults.Parse(arguments);
            var faults = options.IsEndurance
                ? await Endurance.RunAsync(options)
                : await CompareAsync(options);
            return faults == 0
                ? 0
                : throw new BenchmarkException($"{faults} messages were lost, damaged or out of order.");
        }
        catch (FormatException exception)
        {
            await Console.Error.WriteLineAsync($"{exception.Message}\n{usage}");
            return 2;
        }
        catch (BenchmarkException exception)
        {
            await Console.Error.WriteLineAsync(exception.Message);
            return 1;
        }
    }

    private static async Task<ICarrier> StartCarrierAsync(Setup setup, Receiver receiver) =>
        setup.Variant == Variant.Redis
            ? await RedisCarrier.StartAsync(setup, receiver)
            : new SwimCarrier(setup, receiver);

    private static async Task<long> CompareAsync(MessagesOptions options)
    {
        if (options.Variants.Contains(Variant.Redis) && !RedisServer.IsInstalled)
        {
            throw new BenchmarkException($"{RedisServer.Missing} Or leave Redis out with `--system swim`.");
        }

        var report = new Report(options.IsJson);
        var loads = options
            .Works.SelectMany(work => options.Bytes.Select(bytes => new Load(work, bytes, options.Seconds)))
            .ToList();
        var rows = options.Members.Length * loads.Count;
        var row = 0;
        var faults = 0L;

        foreach (var members in options.Members.Order())
        {
            var clusters = options
                .Variants.Select(variant => new MessageCluster(variant, members, options.Mode))
                .ToList();

            try
            {
                await Task.WhenAll(clusters.Select(cluster => cluster.StartAsync()));

                foreach (var load in loads)
                {
                    await Console.Error.WriteLineAsync(
                        $"row {++row} of {rows}: {load.Work}, {members} members, {load.Bytes} bytes"
                    );
                    faults += await Comparison.RunAsync(clusters, load, report);
                }
            }
            finally
            {
                await Task.WhenAll(clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
            }
        }

        return faults;
    }
}
