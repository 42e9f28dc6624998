using System.Net;

namespace Swim.Host;

/// <summary>Carries out the errands of a member: on the disk, at name servers, and in code of the user.</summary>
internal static class Errands
{
    // Room for many times the lines that are written. A longer file is not one of ours.
    private const int MaxMembersFileBytes = 1 << 16;

    // A provider is not asked again before it has answered, so one lost request would cost its seeds for good.
    private static readonly TimeSpan ProviderPatience = TimeSpan.FromMinutes(1);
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
                if (options.HasDefaultMembersPath)
                {
                    Directory.CreateDirectory(Path.GetDirectoryName(save.Path)!);
                }

                TextFile.Replace(save.Path, save.Lines);
                return null;
            case ListAddresses list:
                return (options.ListAddresses ?? MachineAddresses.List)(list.Seeds);
            case ReadSeeds { Provider: FileSeedProvider file }:
                return file.Read();
            case ReadSeeds read:
                var seeds = await WithinAsync(ProviderPatience, read.Provider.GetSeedsAsync)
                    .ConfigureAwait(false);
                return new ProvidedSeeds([.. seeds], null);
            case LookUp { Seed: { Port: 0 } seed, Family: var family }:
                return await SrvRecords
                    .ResolveAsync(seed.Host, family, options.NameServer, stop)
                    .ConfigureAwait(false);
            case LookUp { Seed: var seed }:
                var endPoints = (await LookUpAsync(seed.Host, stop).ConfigureAwait(false))
                    .Where(address => !SwimNodeOptions.IsAny(address))
                    .Select(address => new IPEndPoint(address, seed.Port));
                return ResolvedSeed.Of(seed, [.. endPoints]);
            default:
                var ask = (AnswerQuery)errand;
                return await WithinAsync(ask.Timeout, token => ask.Handler(ask.Query, token))
                    .ConfigureAwait(false);
        }

        // Code of the user may ignore its token.
        async Task<T> WithinAsync<T>(TimeSpan time, Func<CancellationToken, ValueTask<T>> call)
        {
            using var limit = new CancellationTokenSource(time, options.TimeProvider);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
            var running = call(either.Token).AsTask();

            try
            {
                return await running.WaitAsync(either.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // A node that is disposed may wait for its end.
                return await running.WaitAsync(limit.Token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>What the earlier process remembered; null without a file, or with a damaged one, which is logged.</summary>
    public static MembersFile? ReadMembers(SwimNodeOptions options)
    {
        if (options.MembersPath is not { } path || !File.Exists(path))
        {
            return null;
        }

        string[]? lines = null;

        try
        {
            return MembersFile.Parse(lines = TextFile.ReadLines(path, "members", MaxMembersFileBytes));
        }
        catch (Exception fault) when (fault is FormatException || TextFile.IsFault(fault))
        {
            var isOther = fault is FormatException && (lines is null || MembersFile.IsOfOtherKind(lines));
            Log.MembersUnreadable(
                options.CreateLogger(),
                path,
                isOther ? $"{fault.Message} {KeepCopy(path)}" : fault.Message
            );
            return null;
        }
    }

    /// <summary>The member will write over the file, whose path may be a slip.</summary>
    private static string KeepCopy(string path)
    {
        var copy = $"{path}.{File.GetLastWriteTimeUtc(path):yyyyMMdd'T'HHmmss}";

        try
        {
            TextFile.Keep(path, copy);
            return $"What it had is kept as {copy}. Seeds belong into SeedsFile.";
        }
        catch (Exception fault) when (TextFile.IsFault(fault))
        {
            return $"No copy of it can be kept. {fault.Message}";
        }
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
