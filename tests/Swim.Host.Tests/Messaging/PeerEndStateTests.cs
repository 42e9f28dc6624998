namespace Swim.Host.Tests;

/// <summary>R20.11: the transitions and invariants of the evidence that a peer's process has ended, without a messenger.</summary>
public sealed class PeerEndStateTests
{
    private static readonly NodeIdentity Other = new(new(IPAddress.Loopback, 7946), 1);

    private readonly PeerEndState _signs = new(Other);

    [Theory]
    [InlineData("Closed", false)]
    [InlineData("Reset", true)]
    [InlineData("Refused", null)]
    [InlineData("Failed", null)]
    public void A_closure_is_noted_only_if_the_other_machine_has_ended_the_connection(
        string end,
        bool? wasReset
    )
    {
        _signs.ConnectionEnded(Enum.Parse<SocketEnd>(end), now: 0);

        Assert.Equal(wasReset, _signs.Closure?.WasReset);
    }

    [Fact]
    public void A_closure_and_a_refusal_are_no_end()
    {
        var closure = OpenAndReset();
        _signs.Refused();

        Assert.Equal(Other, closure.Process);
        Assert.True(_signs.WasRefused);
        Assert.False(_signs.HasEnded);
    }

    [Theory]
    [InlineData("Unknown", false)]
    [InlineData("Heard", false)]
    [InlineData("Rejected", false)]
    [InlineData("Ended", true)]
    public void A_verdict_is_an_end_only_if_it_says_so(string verdict, bool hasEnded)
    {
        Assert.True(_signs.TryApplyVerdict(OpenAndReset(), Enum.Parse<Fate>(verdict)));

        Assert.Equal(verdict, $"{_signs.Verdict}");
        Assert.Equal(hasEnded, _signs.HasEnded);
    }

    [Fact]
    public void A_verdict_on_an_earlier_closure_is_ignored()
    {
        var earlier = OpenAndReset();
        _signs.ConnectionOpened();
        Assert.False(_signs.TryApplyVerdict(earlier, Fate.Ended));

        _signs.ConnectionEnded(SocketEnd.Reset, now: 0);
        Assert.False(_signs.TryApplyVerdict(earlier, Fate.Ended));
        Assert.Equal(Fate.Unknown, _signs.Verdict);
    }

    [Fact]
    public void An_open_connection_clears_the_signs()
    {
        _signs.TryApplyVerdict(OpenAndReset(), Fate.Ended);
        _signs.Refused();
        _signs.HandshakeEnded(wasTurnedAway: true);
        _signs.ConnectionOpened();

        Assert.Null(_signs.Closure);
        Assert.Equal(Fate.Unknown, _signs.Verdict);
        Assert.False(_signs.WasRefused);
        Assert.False(_signs.WasTurnedAway);
    }

    [Fact]
    public void A_stop_is_final()
    {
        _signs.Stopped();
        _signs.TryApplyVerdict(OpenAndReset(), Fate.Heard);

        Assert.True(_signs.HasStopped);
        Assert.True(_signs.HasEnded);
    }

    [Fact]
    public void The_last_handshake_alone_decides_whether_this_end_was_turned_away()
    {
        _signs.HandshakeEnded(wasTurnedAway: true);
        Assert.True(_signs.WasTurnedAway);

        _signs.HandshakeEnded(wasTurnedAway: false);
        Assert.False(_signs.WasTurnedAway);
    }

    [Fact]
    public void Each_closure_of_a_process_that_has_left_is_examined_once()
    {
        Assert.Null(_signs.DequeueClosureAfterLeaving());

        for (var count = 0; count < 2; count++)
        {
            var closure = OpenAndReset();
            _signs.Refused();
            Assert.Same(closure, _signs.DequeueClosureAfterLeaving());
            Assert.Null(_signs.DequeueClosureAfterLeaving());
        }
    }

    [Fact]
    public void A_refusal_by_a_process_that_has_left_counts_as_an_orderly_closure()
    {
        _signs.Refused();
        var closure = _signs.DequeueClosureAfterLeaving();

        Assert.NotNull(closure);
        Assert.False(closure.WasReset);
        Assert.True(_signs.TryApplyVerdict(closure, Fate.Ended));
    }

    [Fact]
    public void A_process_that_has_left_is_not_examined_after_a_verdict_or_a_stop()
    {
        _signs.TryApplyVerdict(OpenAndReset(), Fate.Rejected);
        Assert.Null(_signs.DequeueClosureAfterLeaving());

        OpenAndReset();
        _signs.Stopped();
        Assert.Null(_signs.DequeueClosureAfterLeaving());
    }

    private Closure OpenAndReset()
    {
        _signs.ConnectionOpened();
        _signs.ConnectionEnded(SocketEnd.Reset, now: 0);
        return _signs.Closure!;
    }
}
