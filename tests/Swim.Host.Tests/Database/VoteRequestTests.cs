namespace Swim.Host.Tests;

public sealed class VoteRequestTests
{
    private const long Second = TimeSpan.TicksPerSecond;

    [Fact]
    public void R24_2_The_winner_of_a_vote_repeats_its_statement_for_thirty_seconds()
    {
        var requests = new VoteRequests();
        requests.Add(new(new(IPAddress.Loopback, 7946), 1), vote: 7, now: 0);
        var request = requests.Next!;
        requests.Answered(request, isTaken: true, now: 0);
        requests.Answered(request, isTaken: true, Second);
        Assert.Equal([7], requests.Won);

        requests.DropOld(31 * Second);
        Assert.Same(request, requests.Next);

        requests.DropOld(32 * Second);
        Assert.Null(requests.Next);
    }
}
