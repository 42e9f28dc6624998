using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Host;
using static Swim.Host.PageDocument;

namespace Swim.Partitioning;

/// <summary>Lists each error of a job's recent runs once, with the stack trace from the member where it last occurred.</summary>
internal sealed class JobErrors(ISwimCluster cluster, string name)
{
    /// <summary>The action by which the page of another member asks for <see cref="Own"/>.</summary>
    public const string OwnAction = "own-traces";

    private const string TracesField = "traces";

    private FailureTrace[] OwnTraces => FailureTraces.Of(cluster.GetContext()).Find(name);

    public PageActionResult Own() =>
        new(
            Succeeded: true,
            "These are the stack traces at this member.",
            new()
            {
                [TracesField] = JsonSerializer.SerializeToNode(OwnTraces, JobJson.Default.FailureTraceArray),
            }
        );

    /// <exception cref="InvalidOperationException">No recent run has failed.</exception>
    public async Task<PageActionResult> GatherAsync(CancellationToken stop)
    {
        var errors = ClusterJob
            .RecentRunsOf(cluster, name)
            .Where(run => run.Error is not null)
            .Reverse()
            .GroupBy(run => run.Error)
            .ToList();

        if (errors.Count == 0)
        {
            throw new InvalidOperationException($"No recent run of a job named '{name}' has failed.");
        }

        var asking = errors
            .Select(same => same.First().Member)
            .Distinct()
            .ToDictionary(member => member, member => AskAsync(member, stop));
        await Task.WhenAll(asking.Values).WaitAsync(stop).ConfigureAwait(false);
        var found = errors.ConvertAll(same => new Error(
            same.First(),
            same.Count(),
            Array.Find(asking[same.First().Member].Result, one => one?.Error == same.Key)?.Trace
        ));

        return new(
            found.Exists(error => error.Trace is not null),
            $"The recent runs of the job {name} have {Counted(found.Count, "error")}.",
            new() { ["errors"] = ArrayOf(found.Select(error => error.ToJson())) }
        )
        {
            Lines = [.. found.SelectMany(error => error.ToLines().Prepend("")).Skip(1)],
        };
    }

    /// <summary>Asks a member for its stack traces. Returns none if the member is gone or silent.</summary>
    private async Task<FailureTrace[]> AskAsync(NodeIdentity member, CancellationToken stop)
    {
        if (member == cluster.Identity)
        {
            return OwnTraces;
        }

        try
        {
            var reply = await cluster
                .GetPages()
                .ActAtAsync(member, JobsPage.PageName, OwnAction, name, JobsPage.AskTimeout, stop)
                .ConfigureAwait(false);
            return reply["data"]?[TracesField].Deserialize(JobJson.Default.FailureTraceArray) ?? [];
        }
        catch (Exception exception)
            when (exception is ArgumentException or InvalidOperationException or JsonException)
        {
            return [];
        }
    }

    private sealed record Error(JobRunRecord Last, int Count, string? Trace)
    {
        public JsonObject ToJson() =>
            new()
            {
                ["error"] = Last.Error,
                ["count"] = Count,
                ["member"] = JobStatus.MemberOf(Last).ToJson(),
                ["startedAt"] = Last.StartedAt,
                ["trace"] = Trace,
            };

        public string[] ToLines() =>
            [
                $"{Counted(Count, "run")}, the last at {JobStatus.MemberOf(Last)} at {Last.StartedAt:u}:",
                .. Trace?.ReplaceLineEndings("\n").Split('\n')
                    ??
                    [
                        Last.Error!,
                        "That member does not have the stack trace, or does not answer. See its log.",
                    ],
            ];
    }
}
