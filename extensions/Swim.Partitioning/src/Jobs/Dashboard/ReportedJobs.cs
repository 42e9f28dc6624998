using System.Runtime.InteropServices;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>What all members report of one job. Its size does not grow with the members.</summary>
internal sealed class ReportedJob
{
    private string? _waits;

    public int Members { get; private set; }

    /// <summary>The report of the holder, whose schedule is the one that counts during a deployment, or else that of any member.</summary>
    public JobReport? Report { get; private set; }

    public PageMember? Holder { get; private set; }

    /// <summary>The hint that says why no member may take the job; null if the job is not blocked.</summary>
    public string? Blockage => Holder is null ? _waits : null;

    public (PageMember Member, string Hint)? Overdue { get; private set; }

    public void Add(PageMember member, JobReport job)
    {
        Members++;
        Report ??= job;
        _waits ??= job.Waits;
        Overdue ??= job.Overdue is null ? null : (member, job.Overdue);

        if (job.IsHolder && Holder is null)
        {
            (Holder, Report) = (member, job);
        }
    }
}

/// <summary>Sorts the reports of the members by job. It fetches and keeps the lists that packed reports refer to. Any thread may use it.</summary>
/// <param name="fetch">Asks a member for its packed report with the list, and returns null if that fails.</param>
internal sealed class ReportedJobs(Func<PageMember, Task<PackedJobs?>> fetch)
{
    // Each program of a cluster has a list of its own, and two during its deployment.
    private const int MaxLists = 256;

    // How long a page waits for the lists, within its limit of two seconds. A list that arrives later is kept for the next reader.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Dictionary<string, Task<Fetched?>> _lists = [];

    /// <summary>Returns the jobs by the names in their keys, and the members whose lists are missing.</summary>
    public async Task<(Dictionary<string, ReportedJob> Jobs, List<PageMember> Unread)> ReadAsync(
        IReadOnlyList<PageReport> reports,
        CancellationToken stop
    )
    {
        var packed = reports.Select(report => report.Read(JobJson.Default.PackedJobs)).ToList();
        var lists = ListsFor(reports.Zip(packed, (report, own) => (report.Member, own)));
        Task fetching = Task.WhenAll(lists.Values);
        await fetching.WaitAsync(MaxWait, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dictionary<string, ReportedJob> jobs = [];
        List<PageMember> unread = [];

        foreach (var (report, own) in reports.Zip(packed))
        {
            var reported = own is null
                ? []
                : FetchedBy(lists.GetValueOrDefault(own.Fingerprint))?.JobsOf(report.Member, own);

            if (reported is null)
            {
                unread.Add(report.Member);
            }

            foreach (var job in reported ?? [])
            {
                ref var all = ref CollectionsMarshal.GetValueRefOrAddDefault(jobs, job.KeyName, out _);
                (all ??= new()).Add(report.Member, job);
            }
        }

        return (jobs, unread);
    }

    private static Fetched? FetchedBy(Task<Fetched?>? task) =>
        task is { IsCompletedSuccessfully: true } ? task.Result : null;

    /// <summary>Asks one member for each list that is not known or on its way, and forgets the lists that no report refers to.</summary>
    private Dictionary<string, Task<Fetched?>> ListsFor(
        IEnumerable<(PageMember Member, PackedJobs? Packed)> reports
    )
    {
        var wanted = reports
            .Where(one => one.Packed is not null)
            .DistinctBy(one => one.Packed!.Fingerprint)
            .Take(MaxLists);

        lock (_lock)
        {
            return _lists = wanted.ToDictionary(
                one => one.Packed!.Fingerprint,
                one => KnownList(one.Packed!.Fingerprint) ?? FetchAsync(one.Member)
            );
        }
    }

    private Task<Fetched?>? KnownList(string fingerprint) =>
        _lists.TryGetValue(fingerprint, out var known)
        && (!known.IsCompleted || FetchedBy(known)?.Packed.Fingerprint == fingerprint)
            ? known
            : null;

    private async Task<Fetched?> FetchAsync(PageMember member) =>
        await fetch(member).ConfigureAwait(false) is { } packed && packed.ReadList() is { } list
            ? new Fetched(member, packed with { List = null }, list)
            : null;

    private sealed record Fetched(PageMember Member, PackedJobs Packed, JobReport[] List)
    {
        /// <summary>
        /// Returns the jobs of a report, or null if this list does not match. If the asked member's jobs have changed since its report, its answer is used
        /// instead.
        /// </summary>
        public IEnumerable<JobReport>? JobsOf(PageMember member, PackedJobs report) =>
            report.Fingerprint == Packed.Fingerprint ? report.ApplyTo(List)
            : member == Member ? Packed.ApplyTo(List)
            : null;
    }
}
