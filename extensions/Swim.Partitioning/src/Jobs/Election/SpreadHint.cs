using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Proposes <see cref="ClusterJobOptions.SpreadOverMembers"/> at a member that holds many jobs. Any thread may use it.</summary>
internal sealed class SpreadHint(IMemberContext member)
{
    public const int ManyJobs = 50;

    private static readonly string Text =
        $"This member holds {ManyJobs} or more jobs that other members could share. To spread them, call ConfigureClusterJobDefaults(job => job.SpreadOverMembers = true) before you add them. To keep them together, set that option to false.";

    private readonly Lock _lock = new();
    private readonly HashSet<object> _held = [];

    public void Note(object job, bool couldSpread)
    {
        lock (_lock)
        {
            var hadMany = _held.Count >= ManyJobs;
            _ = couldSpread ? _held.Add(job) : _held.Remove(job);

            if (hadMany != _held.Count >= ManyJobs)
            {
                member.SetHint(SwimHintKind.JobsNotSpread, "", hadMany ? null : Text);
            }
        }
    }
}
