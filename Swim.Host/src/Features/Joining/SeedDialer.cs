namespace Swim.Host;

/// <summary>Asks seeds to let this member join: by datagram, and over a stream if a seed does not answer that (R16.8).</summary>
internal sealed class SeedDialer(HostedMember member) : Feature
{
    // A name may stand for more seeds than this member may have connections. They take turns.
    private const int MaxAsked = 16;

    // Where datagrams get through a local network, the answer comes sooner, and no connection is opened in vain.
    private static readonly TimeSpan DatagramHeadStart = TimeSpan.FromMilliseconds(5);

    // The judge has first checked the port by then.
    private static readonly TimeSpan RedialTime = TimeSpan.FromSeconds(1.6);
    private static readonly TimeSpan RedialPause = TimeSpan.FromMilliseconds(50);

    private readonly List<NodeIdentity> _silent = [];
    private readonly long _redialsUntil = member.Clock.After(RedialTime);
    private NodeIdentity[] _seeds = [];
    private int _turn;

    /// <summary>Asks those of the seeds that are not active members.</summary>
    public void Ask(NodeIdentity[] seeds)
    {
        try
        {
            foreach (var seed in seeds.Where(seed => !member.IsActive(seed)))
            {
                Log.AskingSeed(member.Logger, seed.EndPoint);
                member.Instance.Announce(seed, member.Runtime);
            }
        }
        catch (SwimException exception)
        {
            Log.JoinFailed(member.Repeats, exception);
            return;
        }

        while (member.CanDoWithoutDatagrams && _silent.Count < Math.Min(seeds.Length, MaxAsked))
        {
            (_seeds, _turn) = (seeds, (_turn + 1) % seeds.Length);
            _silent.Add(seeds[_turn]);
            DueAt = Math.Min(DueAt, member.Clock.After(DatagramHeadStart));
        }
    }

    /// <summary>A refusal is an answer too: a stream would get the same one.</summary>
    public override void Arrived(NodeIdentity source, SwimError refusal) => _silent.Remove(source);

    public override void Noticed(Finding finding)
    {
        if (finding is Finding.SeedAnswered { Seed: { } seed })
        {
            _silent.Remove(seed);
        }
        else if (finding is Finding.StreamFailed failed && MayBeBalancer(failed.Member))
        {
            AskInNewFlow(failed.Member);
        }
    }

    public override void Tick()
    {
        if (!member.IsDefunct && (member.Paths.HearsNoDatagrams || !_seeds.Any(member.IsActive)))
        {
            _silent.FindAll(seed => !member.IsActive(seed)).ForEach(member.AnnounceOverStream);
        }

        _silent.Clear();
    }

    /// <summary>
    /// R16.13: a single seed may be a virtual address. In a scale-out, most of its instances do not listen yet, so a few refusals would make
    /// this member take itself for the first instance.
    /// </summary>
    private bool MayBeBalancer(NodeIdentity seed) =>
        member.Life.Now.HasMetNobody
        && _seeds.Contains(seed)
        && _seeds.Count(other => other.IsIPv4 == seed.IsIPv4) == 1;

    /// <summary>
    /// A balancer that forwards only UDP may keep this member's datagrams at a dead instance. But further datagrams must wait, because they
    /// would use up the few errors by which a machine reports a closed port.
    /// </summary>
    private void AskInNewFlow(NodeIdentity seed)
    {
        if (member.Clock.Now >= _redialsUntil && !member.Seeds.IsIndirect(seed))
        {
            new PathPacket(member, seed) { Kind = MessageKind.Announce, IsNewFlow = true }.Send();
        }
        else if (member.Clock.Now < _redialsUntil && _silent.Count == 0)
        {
            _silent.Add(seed);
            DueAt = member.Clock.After(RedialPause);
        }
    }
}
