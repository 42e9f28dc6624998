using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Asks the witness and the machines of silent members for evidence. Thousands of leases may want it at once, and share one question.</summary>
internal sealed class FounderInquiries(IExtensionEffects effects)
{
    private const long Interval = TimeSpan.TicksPerSecond / 2;

    private readonly HashSet<NodeIdentity> _checked = [];
    private AwakeTime _checkAt;
    private AwakeTime _watchAt;

    /// <summary>R24.3: has the rows of the witness read.</summary>
    public void AskWhoRuns()
    {
        if (effects.AwakeNow >= _watchAt)
        {
            _watchAt = effects.AwakeNow + Interval;
            MemberWitness.Of(effects.Member).Watch();
        }
    }

    /// <summary>R22.5: has the ports of these members checked.</summary>
    public void CheckPorts(NodeIdentity[] members)
    {
        if (effects.AwakeNow >= _checkAt)
        {
            _checkAt = effects.AwakeNow + Interval;
            _checked.Clear();
        }

        foreach (var member in members.Where(_checked.Add))
        {
            effects.Member.CheckPortOf(member);
        }
    }
}
