using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Asks the witness and the machines of silent members for the evidence that a member needs to found a new list of voters. The requests are rate-limited,
/// because thousands of leases may want the same evidence at once.
/// </summary>
internal sealed class FounderInquiries(IExtensionEffects effects)
{
    private const long Interval = TimeSpan.TicksPerSecond / 2;

    private readonly HashSet<NodeIdentity> _checked = [];
    private readonly HashSet<NodeIdentity> _inquired = [];
    private AwakeTime _inquireAt;
    private AwakeTime _checkAt;
    private AwakeTime _watchAt;

    /// <summary>R24.3: requests a read of the witness's rows, at most once per interval.</summary>
    public void AskWhoRuns()
    {
        if (effects.AwakeNow >= _watchAt)
        {
            _watchAt = effects.AwakeNow + Interval;
            MemberWitness.Of(effects.Member).Watch();
        }
    }

    /// <summary>R22.17: looks for evidence about the silent members while a lease waits for it, at most once per member and interval.</summary>
    public void Review(KeptLease lease)
    {
        if (!lease.Status.IsStuck || !lease.Settings.WaitsForEvidence)
        {
            return;
        }

        IEnumerable<NodeIdentity> awaited = Electorate.members(lease.State.Electorate);

        if (effects.AwakeNow >= _inquireAt)
        {
            _inquireAt = effects.AwakeNow + Interval;
            _inquired.Clear();
            awaited = awaited.Concat(effects.View.Silences.Keys);
        }

        foreach (var process in awaited.Where(_inquired.Add))
        {
            ProcessEnds.Of(effects.Member).Inquire(process);
        }
    }

    /// <summary>R22.5: requests a check of whether these members' ports are closed, at most once per member and interval.</summary>
    public void CheckPorts(NodeIdentity[] members)
    {
        if (effects.AwakeNow >= _checkAt)
        {
            _checkAt = effects.AwakeNow + Interval;
            _checked.Clear();
        }

        foreach (var member in members.Where(_checked.Add))
        {
            effects.Member.Await(AwaitedVerdict.Ended, member);
        }
    }
}
