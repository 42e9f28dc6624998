namespace Swim.Host;

/// <summary>
/// Gives a hint with the addresses that were refused lately because they are outside the allowed networks (R18.6). Any host can cause a refusal, so there is
/// only one hint, with a few addresses. Its text changes, and is logged, at most once a minute.
/// </summary>
internal sealed class OutsiderHint(HostedMember member, HintBoard board) : Feature
{
    // The most addresses that are kept for each role (sender, advertised address or seed), so that a port scan cannot hide a seed.
    private const int MaxOfRole = 3;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(3);

    // When each address was last refused. The key of a sender has no port, because each connection comes from another port.
    private readonly Dictionary<
        (OutsiderRole Role, UInt128 Address, int Port),
        (NodeIdentity Address, long At)
    > _refused = [];
    private readonly int[] _counts = new int[Enum.GetValues<OutsiderRole>().Length];

    public override void Noticed(Finding finding)
    {
        if (finding is not Finding.Outsider(var address, var role) || address.Port == 0)
        {
            return;
        }

        var key = (role, address.AddressBits, role == OutsiderRole.Sender ? 0 : address.Port);

        if (_refused.Count == 0)
        {
            DueAt = 0;
        }

        if (_refused.ContainsKey(key) || _counts[(int)role] < MaxOfRole)
        {
            _counts[(int)role] += _refused.ContainsKey(key) ? 0 : 1;
            _refused[key] = (address, member.Clock.Now);
        }
    }

    public override void Tick()
    {
        foreach (var (key, _) in _refused.Where(one => member.Clock.GetElapsedTime(one.Value.At) >= Memory))
        {
            _refused.Remove(key);
            _counts[(int)key.Role]--;
        }

        board.Set(SwimHintKind.OutsideNetworks, "", _refused.Count == 0 ? null : Text());
        DueAt = _refused.Count == 0 ? MemberClock.Never : member.Clock.After(Period);
    }

    private string Text()
    {
        var named = _refused.OrderBy(one => one.Key).Select(one => Describe(one.Key.Role, one.Value.Address));
        return $"This member refuses {string.Join(", ", named)}, which AllowedNetworks ({member.Networks}) does not contain. If such an address belongs to the cluster, add its range at all members.";
    }

    private static string Describe(OutsiderRole role, NodeIdentity address) =>
        role switch
        {
            OutsiderRole.Sender => $"the sender {address.EndPoint.Address}",
            OutsiderRole.Advertised => $"the advertised address {address.EndPoint}",
            _ => $"the seed {address.EndPoint}",
        };
}
