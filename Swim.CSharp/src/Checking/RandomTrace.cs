namespace Swim;

/// <summary>One trace of <see cref="SwimTraceCheck"/>: random faults, and then a quiet network on which the members must come to agree.</summary>
#pragma warning disable CA5394 // A seed must repeat its trace.
internal sealed class RandomTrace<TIdentity>
    where TIdentity : IIdentity<TIdentity>
{
    public const int Addresses = 5;

    private const int Actions = 16;
    private const int MaxPeriodsPerAction = 4;
    private const int MaxSettlingPeriods = 300;

    private readonly SwimMemberFactory<TIdentity> _createMember;
    private readonly Func<int, byte[]>? _createBroadcast;
    private readonly Random _random;
    private readonly TraceNetwork<TIdentity> _network;
    private readonly SwimConfig _config;
    private int _generation = 1;
    private int _broadcasts;

    public RandomTrace(
        int seed,
        SwimMemberFactory<TIdentity> createMember,
        Func<int, byte[]>? createBroadcast
    )
    {
        _createMember = createMember;
        _createBroadcast = createBroadcast;
        _random = new Random(seed);
        _network = new TraceNetwork<TIdentity>(_random);

        for (var address = _random.Next(2, Addresses + 1); address >= 1; address--)
        {
            _network.Add(address, createMember(address, _generation, (ulong)_random.NextInt64()));
        }

        _config = Members[0].Instance.Config;
    }

    private List<TraceNetwork<TIdentity>.Member> Members => _network.Members;

    /// <summary>Returns the first fault as a sentence, or null.</summary>
    public string? Play()
    {
        for (var count = 0; count < Actions && _network.Fault is null; count++)
        {
            for (var periods = _random.Next(MaxPeriodsPerAction + 1); periods > 0; periods--)
            {
                Announce((member, _) => member.ConnectionState == ConnectionState.Idle);
                _network.Run(_config.ProbePeriod * (0.5 + _random.NextDouble()));
            }

            Act(_random.Next(1, Addresses + 1));
        }

        Settle();
        return _network.Fault;
    }

    private static bool Lists(SwimInstance<TIdentity> member, SwimInstance<TIdentity> other) =>
        member.Members.Any(record =>
            record.Identity.Equals(other.Identity) && record.Status == MemberStatus.Alive
        );

    private void Act(int address)
    {
        if (Members.Find(one => one.Address == address) is not { } member)
        {
            Start(address);
            return;
        }

        switch (_random.Next(8))
        {
            case 0:
                Members.Remove(member);
                break;
            case 1:
                member.Instance.LeaveCluster(member);
                Members.Remove(member);
                break;
            case 2:
                Members.Remove(member);
                Start(address);
                break;
            case 3 or 4:
                _network.Isolated = _network.Isolated is null ? member : null;
                break;
            case 5:
                _network.Loss = _random.Next(4) * 0.15;
                break;
            default:
                Broadcast(member.Instance);
                break;
        }
    }

    private void Start(int address)
    {
        // The step leaves room for the renewals of the previous process, which a clock would leave too.
        _generation += 100;
        _network.Add(address, _createMember(address, _generation, (ulong)_random.NextInt64()));
    }

    private void Broadcast(SwimInstance<TIdentity> member)
    {
        if (_createBroadcast is not null && !member.AddBroadcast(_createBroadcast(++_broadcasts)))
        {
            _network.Fail($"The handler of '{member.Identity}' calls the new broadcast {_broadcasts} stale.");
        }
    }

    /// <summary>Has each member ask one random other member to let it join, if the condition holds for the two.</summary>
    private void Announce(Func<SwimInstance<TIdentity>, SwimInstance<TIdentity>, bool> isNeeded)
    {
        foreach (var member in Members)
        {
            var other = Members[_random.Next(Members.Count)];

            if (other != member && isNeeded(member.Instance, other.Instance))
            {
                member.Instance.Announce(other.Instance.Identity, member);
            }
        }
    }

    private void Settle()
    {
        _network.Loss = 0;
        _network.Isolated = null;
        var longestSuspicion = _config.SuspectToDownAfter * _config.MaxSuspicionFactor;
        var deadline = _network.Now + (MaxSettlingPeriods * _config.ProbePeriod) + (2 * longestSuspicion);

        while (_network.Fault is null && FindDisagreement() is { } disagreement)
        {
            if (_network.Now > deadline)
            {
                _network.Fail($"The members do not converge: {disagreement}.");
            }

            Members.Remove(Members.Find(member => CannotReturn(member.Instance))!);
            Announce(
                (member, other) => member.ConnectionState != ConnectionState.Defunct && !Lists(member, other)
            );
            _network.Run(_config.ProbePeriod);
        }
    }

    /// <summary>Whether the configuration or the identity keeps a member out after it was declared Down, so that its process must stop.</summary>
    private bool CannotReturn(SwimInstance<TIdentity> member) =>
        member.ConnectionState == ConnectionState.Defunct
        || (
            (!_config.NotifyDownMembers || !member.Identity.TryRenew(out _))
            && Members
                .SelectMany(other => other.Instance.MembershipState)
                .Any(record =>
                    record.Identity.Equals(member.Identity)
                    && record.Status == MemberStatus.Down
                    && (_config.DownIsFinal || !_config.NotifyDownMembers || record.HasLeft)
                )
        );

    private string? FindDisagreement()
    {
        var running = Members.ConvertAll(member => member.Instance);
        var wrong = running.Find(member =>
            member.MemberCount != running.Count - 1
            || running.Exists(other => other != member && !Lists(member, other))
        );

        return wrong is null
            ? null
            : $"'{wrong.Identity}' lists [{string.Join(", ", wrong.Members)}], while [{string.Join(", ", running.Select(one => one.Identity))}] run";
    }
}
