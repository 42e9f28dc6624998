using System.Net;

namespace Swim.Host;

/// <summary>Carries out the errands of a member: on the disk, at name servers, and in code of the user.</summary>
internal static class Errands
{
    // Room for many times the lines that are written. A longer file is not one of ours.
    private const int MaxMembersFileBytes = 1 << 16;

    private static readonly SemaphoreSlim Lookups = new(32);

    public static async Task<object?> RunAsync(Errand errand, SwimNodeOptions options, CancellationToken stop)
    {
        // The user may have disposed providers and handlers by now.
        if (!errand.OutlastsStop)
        {
            stop.ThrowIfCancellationRequested();
        }

        switch (errand)
        {
            case ReadKeys read:
                return read.Provider.GetKeys();
            case SaveKeys save:
                save.Provider.SaveKeys(save.Keys);
                return null;
            case SaveFile save:
                TextFile.Replace(save.Path, save.Lines);
                return null;
            case ListAddresses list:
                return (options.ListAddresses ?? MachineAddresses.List)(list.Seeds);
            case ReadSeeds read:
                return await ReadAsync(read.Provider, stop).ConfigureAwait(false);
            case LookUp { Seed: { Port: 0 } seed }:
                return await SrvRecords
                    .ResolveAsync(seed.Host, options.NameServer, stop)
                    .ConfigureAwait(false);
            case LookUp { Seed: var seed }:
                return (await LookUpAsync(seed.Host, stop).ConfigureAwait(false))
                    .Where(address => !SwimNodeOptions.IsAny(address))
                    .Select(address => new IPEndPoint(address, seed.Port))
                    .ToList();
            default:
                return await AnswerAsync((AnswerQuery)errand, options.TimeProvider, stop)
                    .ConfigureAwait(false);
        }
    }

    /// <summary>What the earlier process remembered; null without a file, or with a damaged one, which is logged.</summary>
    public static MembersFile? ReadMembers(SwimNodeOptions options)
    {
        try
        {
            return File.Exists(options.MembersPath)
                ? MembersFile.Parse(TextFile.ReadLines(options.MembersPath, "members", MaxMembersFileBytes))
                : null;
        }
        catch (Exception fault) when (fault is FormatException or IOException or UnauthorizedAccessException)
        {
            Log.MembersUnreadable(options.CreateLogger(), options.MembersPath!, fault.Message);
            return null;
        }
    }

    private static async Task<ProvidedSeeds> ReadAsync(ISeedProvider provider, CancellationToken stop)
    {
        try
        {
            var seeds = await provider.GetSeedsAsync(stop).ConfigureAwait(false);
            return new ProvidedSeeds([.. seeds], (provider as FileSeedProvider)?.Fault);
        }
        catch (Exception exception)
            when (provider is FileSeedProvider
                && (exception is FormatException || TextFile.IsFault(exception))
            )
        {
            return new ProvidedSeeds(null, exception.Message);
        }
    }

    private static async Task<object> AnswerAsync(AnswerQuery ask, TimeProvider clock, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(ask.Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        var answer = ask.Handler(ask.Query, either.Token).AsTask();
        return await answer.WaitAsync(either.Token).ConfigureAwait(false);
    }

    /// <summary>On Unix a lookup blocks its thread until the name server answers, so it takes none from the pool of the application.</summary>
    private static async Task<IPAddress[]> LookUpAsync(string host, CancellationToken stop)
    {
        await Lookups.WaitAsync(stop).ConfigureAwait(false);

        try
        {
            return await Task
                .Factory.StartNew(
                    () => Dns.GetHostAddresses(host),
                    stop,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default
                )
                .ConfigureAwait(false);
        }
        finally
        {
            Lookups.Release();
        }
    }
}
