namespace Swim.Host;

/// <summary>
/// R14.12: checks the port of a member after a probe of that member has failed, and tells the instance if no process runs there. Only the prober checks, so the
/// machine gets about one check in each probe period, however large the cluster is.
/// </summary>
internal sealed class CrashWatch(HostedMember member) : Feature
{
    private readonly Queue<(NodeIdentity Target, long BeganAt)> _failed = [];

    public override void Probed(in SwimProbe probe)
    {
        if (probe.RoundTrip is null)
        {
            _failed.Enqueue((probe.Target, member.Telemetry.ProbeBeganAt));
            DueAt = 0;
        }
    }

    public override void Tick()
    {
        while (_failed.TryDequeue(out var probe))
        {
            var target = probe.Target;

            if (member.Snapshot.IsUnreachable(target))
            {
                member.Paths.CheckCrashed(target, probe.BeganAt, () =>
                    member.Instance.PortClosed(target, member.Runtime)
                );
            }
        }
    }
}
