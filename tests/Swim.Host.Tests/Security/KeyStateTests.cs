namespace Swim.Host.Tests.Security;

/// <summary>
/// R18.3: random rotations, joins and absences, with the code that members run. <c>SwimKeys.tla</c> has the same, for all orders
/// of a few events.
/// </summary>
[Trait("Tier", "Long")]
public sealed class KeyStateTests
{
    private const int Seeds = 1000;
    private const int Steps = 300;

    [Fact]
    public void At_every_moment_each_member_can_decrypt_what_any_other_sends()
    {
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var cluster = new Rotating(seed);

            for (var step = 0; step < Steps; step++)
            {
                cluster.Step();
                Assert.True(cluster.AllCanRead, $"seed {seed}, step {step}: {cluster}");
            }

            cluster.Settle();
            Assert.True(cluster.IsDone, $"seed {seed} never ends: {cluster}");
        }
    }

    /// <summary>The same mistake that <c>MCFailKeysUse</c> shows: the test above is able to fail.</summary>
    [Fact]
    public void A_member_that_uses_a_key_at_once_cuts_others_off()
    {
        var failed = Enumerable
            .Range(1, 50)
            .Count(seed =>
            {
                var cluster = new Rotating(seed) { IsHasty = true };
                return Enumerable
                    .Range(0, Steps)
                    .Any(_ =>
                    {
                        cluster.Step();
                        return !cluster.AllCanRead;
                    });
            });
        Assert.InRange(failed, 5, 50);
    }

    /// <summary>What a member is told in a join is what its host had.</summary>
    [Fact]
    public void A_state_survives_its_bytes_and_junk_is_no_state()
    {
        SwimKey[] keys = [SwimKey.Create(), SwimKey.Create(), SwimKey.Create()];
        var state = new KeyState(new KeyRing(new KeyRingId(7, 9), keys[..2]), true, keys);
        var bytes = state.ToBytes();
        var read = KeyState.Read(bytes)!;
        Assert.Equal(state.Ring.Id, read.Ring.Id);
        Assert.Equal(state.Ring.Keys, read.Ring.Keys);
        Assert.Equal(state.Accepted, read.Accepted);
        Assert.True(read.IsUsed);

        for (var length = 0; length < bytes.Length; length++)
        {
            // Without the last keys it is a shorter list of accepted ones.
            if (KeyState.Read(bytes.AsSpan(0, length)) is { } shorter)
            {
                Assert.InRange(shorter.Accepted.Count, 1, 2);
            }
        }
    }

    private sealed class Rotating
    {
        private readonly Random _random;
        private readonly List<Member> _members = [];
        private readonly SwimKey _first = SwimKey.Create();
        private ulong _time;

        public Rotating(int randomSeed)
        {
            _random = new Random(randomSeed);

            for (var count = 0; count < 3; count++)
            {
                _members.Add(new Member(KeyState.Configured([_first])));
            }
        }

        /// <summary>Whether members do not wait for each other.</summary>
        public bool IsHasty { get; init; }

        public bool AllCanRead =>
            _members.TrueForAll(sender =>
                _members.TrueForAll(receiver => receiver.State.Accepted.Contains(sender.State.Accepted[0]))
            );

        public bool IsDone => _members.TrueForAll(member => member.State.IsDone);

        public void Step()
        {
            var member = _members[_random.Next(_members.Count)];

            switch (_random.Next(20))
            {
                case 0 when _time < 12:
                    Ask(member);
                    break;
                case 1 when _members.Count < 6:
                    Join(member);
                    break;
                case 2 when _members.Count > 2:
                    _members.Remove(member);
                    _members.ForEach(other => other.Heard.Remove(member));
                    break;
                case < 8:
                    Advance(member);
                    break;
                default:
                    member.Hear(_members[_random.Next(_members.Count)]);
                    break;
            }
        }

        /// <summary>Lets all news arrive, and all members continue.</summary>
        public void Settle()
        {
            for (var round = 0; round < 10; round++)
            {
                foreach (var member in _members)
                {
                    _members.ForEach(member.Hear);
                }

                _members.ForEach(Advance);
            }
        }

        // For a failure.
        public override string ToString() =>
            string.Join(
                "; ",
                _members.Select(member =>
                    $"ring {member.State.Ring.Id.Time} {(member.State.IsUsed ? "used" : "not used")}, accepts {string.Join(' ', member.State.Accepted)}"
                )
            );

        /// <summary>An operator installs, uses or removes a key, whatever the members are at.</summary>
        private void Ask(Member member)
        {
            var keys = member.State.Ring.Keys.ToList();
            var chosen = keys[_random.Next(keys.Count)];

            switch (_random.Next(3))
            {
                case 0:
                    keys.Add(SwimKey.Create());
                    break;
                case 1:
                    keys.Remove(chosen);
                    keys.Insert(0, chosen);
                    break;
                default:
                    if (chosen != keys[0])
                    {
                        keys.Remove(chosen);
                    }
                    break;
            }

            member.TakeUp(new KeyRing(new KeyRingId(++_time, (ulong)_random.Next()), keys), IsHasty);
        }

        /// <summary>A member with the first key alone joins, if its host still accepts that.</summary>
        private void Join(Member host)
        {
            if (host.State.Accepted.Contains(_first))
            {
                var joining = new Member(KeyState.Read(host.State.ToBytes())!);
                _members.ForEach(joining.Hear);
                _members.Add(joining);
                // By the time that any member continues, it has heard of the join (R18.3).
                _members.ForEach(other => other.Heard.TryAdd(joining, KeyClaim.None));
            }
        }

        private void Advance(Member member)
        {
            if (
                !member.State.IsDone
                && _members.TrueForAll(other =>
                    other == member
                    || member.Heard.GetValueOrDefault(other, KeyClaim.None).IsAsFarAs(member.State.Claim)
                )
            )
            {
                member.State = member.State.Advance();
            }
        }
    }

    private sealed class Member(KeyState state)
    {
        public KeyState State { get; set; } = state;

        /// <summary>What others said of their keys last, as far as it arrived here.</summary>
        public Dictionary<Member, KeyClaim> Heard { get; } = [];

        public void Hear(Member other)
        {
            if (other == this)
            {
                return;
            }

            Heard[other] = other.State.Claim;

            if (other.State.Ring.Id.CompareTo(State.Ring.Id) > 0)
            {
                TakeUp(other.State.Ring, isHasty: false);
            }
        }

        public void TakeUp(KeyRing ring, bool isHasty)
        {
            State = State.TakeUp(ring);
            State = isHasty ? State.Advance() : State;
        }
    }
}
