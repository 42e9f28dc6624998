namespace Swim.Host;

/// <summary>
/// R17.12: checks the ports of the seeds that are no members, until the member is admitted. A closed port shows that no instance runs at a seed, and a
/// firewall's rejection shows that the member is turned away.
/// </summary>
internal sealed class SeedPortCheck : Feature
{
    // The most seeds in one round, because each check opens sockets. Further seeds take turns.
    private const int MaxChecked = 64;

    // Instances that start together get this long to open their ports. It is also the time between two rounds.
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1.5);

    private readonly HostedMember _member;
    private readonly HashSet<SeedEntry> _checking = [];

    public SeedPortCheck(HostedMember member)
    {
        _member = member;
        DueAt = member.Clock.After(CheckPeriod);
    }

    private SeedStates Seeds => _member.Seeds;

    public override void Tick()
    {
        if (_member.Life.Now.Admission == Admission.Admitted)
        {
            return;
        }

        DueAt = _member.Clock.After(CheckPeriod);

        // A check must not leave the allowed networks (R18.6).
        var due = Seeds
            .Others.Where(seed =>
                _member.Networks.Allows(seed) && !_member.IsActive(seed) && !Seeds.IsIndirect(seed)
            )
            .Select(Seeds.EntryOf)
            .OfType<SeedEntry>()
            .Except(_checking)
            .OrderBy(entry => entry.CheckedAt)
            .Take(_member.IsDefunct ? 0 : MaxChecked - _checking.Count);

        foreach (var entry in due.ToList())
        {
            _checking.Add(entry);
            _member.Paths.CheckSeed(entry.Address, ports => Checked(entry, ports));
        }
    }

    private void Checked(SeedEntry entry, SeedPorts ports)
    {
        _checking.Remove(entry);
        Seeds.NotePorts(entry, ports);
    }
}
