namespace Swim.Host.Tests;

/// <summary>
/// The reply that refuses a packet with an unknown key (R18.3), as the previous release writes and reads it. The tests call it a notice.
/// </summary>
public sealed class NoticeBytesTests
{
    // The tag of the cluster, the kind of a notice, and the reason.
    private const string UnknownKey = "d493f886 03 0f";
    private const string FirstId = "54f66340";
    private const string SecondId = "74914dc4";
    private const string ThirdId = "881c3929";

    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void A_notice_names_the_refused_key_and_the_sending_key()
    {
        var seed = _cluster.Start(Defaults with { Keys = [Key(3), Key(2)] });
        var newcomer = _cluster.Add(Defaults with { Keys = [Key(1)] }, seed);

        GoldenBytes.AssertEqual($"{UnknownKey} {FirstId} {ThirdId}", FirstNotice(seed, newcomer));
    }

    [Fact]
    public void A_notice_to_an_absent_member_names_another_accepted_key_and_that_member_uses_it()
    {
        var all = _cluster.Form(2, Defaults, one => one.KeyFile = [Key(1)]);
        var (seed, absent) = (all[0], all[1]);
        seed.Do(() => seed.Parts.Keys.Propose([Key(2)]));
        _cluster.Run(5);
        absent.Crash();
        _cluster.Run(40);

        // A further member has the seed's key, so that the rotations can advance without the absent one.
        var late = _cluster.Add(seed.Options, seed);
        late.KeyFile = [Key(2)];
        late.Start();
        _cluster.Run(5);
        seed.Do(() => seed.Parts.Keys.Propose([Key(3)]));
        _cluster.Run(30);
        Assert.Equal([Key(3), Key(2)], seed.Keys.Accepted);
        Assert.Equal([Key(1), Key(2)], absent.KeyFile);

        GoldenBytes.AssertEqual($"{UnknownKey} {FirstId} {SecondId}", FirstNotice(seed, absent));
        _cluster.Within(10, () => _cluster.IsWhole);
    }

    private static SwimKey Key(byte fill) => SwimKey.FromSecret([.. Enumerable.Repeat(fill, SwimKey.Size)]);

    /// <summary>Starts a member, and returns the first notice that it gets from its seed.</summary>
    private byte[] FirstNotice(VirtualMachine seed, VirtualMachine starting)
    {
        var notices = new List<byte[]>();
        _cluster.Tap = (from, to, bytes) =>
        {
            if (from == seed && to == starting && PacketNotice.Read(bytes) is not null)
            {
                notices.Add(bytes);
            }
        };

        starting.Start();
        _cluster.Within(10, () => notices.Count > 0);
        return notices[0];
    }
}
