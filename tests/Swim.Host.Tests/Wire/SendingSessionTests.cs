namespace Swim.Host.Tests;

/// <summary>R18.2: a sender knows which of its packets are new.</summary>
public sealed class SendingSessionTests
{
    [Fact]
    public void A_session_knows_for_some_seconds_when_it_sent_each_packet_however_many_there_are()
    {
        var clock = new FakeTimeProvider();
        var session = new SendingSession(clock);
        var sent = new List<long>();
        var random = new Random(1);

        for (var step = 0; step < 2000; step++)
        {
            for (var count = random.Next(40); count > 0; count--)
            {
                Assert.Equal((uint)sent.Count, session.Take().Number);
                sent.Add(clock.GetUtcNow().UtcTicks);
            }

            clock.Advance(TimeSpan.FromMilliseconds(random.Next(60)));
            var time = TimeSpan.FromMilliseconds(random.Next(7000));
            var within = time < SendingSession.Freshness ? time : SendingSession.Freshness;
            var earliest = (clock.GetUtcNow() - within).UtcTicks;
            var first = sent.FindIndex(at => at >= earliest);
            Assert.Equal(first < 0 ? (uint)sent.Count : (uint)first, session.FirstWithin(time));
        }
    }
}
