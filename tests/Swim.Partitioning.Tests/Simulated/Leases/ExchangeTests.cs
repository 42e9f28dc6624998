using Swim.Core.Leases;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.11: what a voter does with the exchanges of a holder, whose part the test plays.</summary>
public sealed class ExchangeTests : LeasedCluster
{
    private const long Number = 1_000;

    private readonly VirtualMachine _voter;
    private readonly VirtualMachine _holder;
    private readonly VirtualMachine _rival;

    public ExchangeTests()
    {
        Options.SettleTime = TimeSpan.FromDays(1);
        _voter = Cluster.Form(1, prepare: one => one.Job = Job)[0];
        _holder = Cluster.Start(null, _voter);
        _rival = Cluster.Start(null, _voter);
        _holder.Messages.Subscribe("any");
        _rival.Messages.Subscribe("any");
        Cluster.Run(5);
    }

    private LeaseId Id => Job.Identity.LeaseId;

    [Fact]
    public void An_empty_exchange_repeats_a_renewal_and_its_promise()
    {
        Assert.True(Send(1, [], RenewalOf(Number)).Replies[0]!.IsGranted);

        for (var sequence = 2; sequence < 12; sequence++)
        {
            Cluster.Run(10);
            Assert.Equal(
                (true, 0),
                Send(sequence, []) is var reply ? (reply.IsRepeated, reply.Lapsed.Length) : default
            );
        }

        Cluster.Run(19);
        Assert.False(IsFree());
        Cluster.Run(1.5);
        Assert.True(IsFree());
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(2, true)]
    public void A_renewal_is_not_repeated_after_a_lost_reply_or_its_withdrawal(long sequence, bool withdraws)
    {
        Send(1, [], RenewalOf(Number));
        Cluster.Run(10);

        Assert.Equal(withdraws, Send(sequence, withdraws ? [Id] : []).IsRepeated);
        Cluster.Run(10.5);
        Assert.True(IsFree());
    }

    [Fact]
    public void The_holder_is_told_once_that_a_promise_has_run_out()
    {
        Send(1, [], RenewalOf(Number));
        Cluster.Run(21);

        Assert.Equal([Id], Send(2, []).Lapsed);
        Assert.Empty(Send(3, []).Lapsed);
        Assert.True(IsFree());
    }

    [Fact]
    public void A_renewal_lapses_when_the_voter_has_news()
    {
        Send(1, [], RenewalOf(Number));
        _voter.Process.Job!.End();
        Cluster.Run(1);

        Assert.Equal([Id], Send(2, []).Lapsed);
        Assert.True(Send(3, [], RenewalOf(Number)).Replies[0]!.News.IsStopping);
    }

    [Fact]
    public void Damaged_bytes_are_refused_and_whole_ones_are_read_back()
    {
        var bytes = ExchangeCodec.Write(new Exchange(7, [Id], [RenewalOf(Number), RenewalOf(Number + 1)]));
        Assert.Equal(bytes, ExchangeCodec.Write(ExchangeCodec.ReadExchange(bytes)!));

        for (var index = 0; index < bytes.Length; index++)
        {
            Assert.Null(ExchangeCodec.ReadExchange(bytes.AsMemory(..index)));

            foreach (var value in new byte[] { 0, 1, 0x7f, 0xff })
            {
                byte[] damaged = [.. bytes[..index], value, .. bytes[(index + 1)..]];
                Assert.Null(
                    Record.Exception(() =>
                        (ExchangeCodec.ReadExchange(damaged), ExchangeCodec.ReadReply(damaged))
                    )
                );
            }
        }
    }

    private (LeaseId, Request<NodeIdentity>) RenewalOf(long number)
    {
        var electorate = ElectorateOf(number, [_holder.Identity, _voter.Identity], _holder.Identity);
        return (Id, RequestOf(RequestKind.Renew, number, NewsOf(electorate), released: -1));
    }

    private bool IsFree() => Ask(_rival, _voter, PollOf())!.IsGranted;

    private ExchangeReply Send(
        long sequence,
        LeaseId[] withdrawn,
        params (LeaseId, Request<NodeIdentity>)[] requests
    )
    {
        var bytes = ExchangeCodec.Write(new Exchange(sequence, withdrawn, requests));
        var call = _holder.Process.Context.CallAsync(
            _voter.Identity,
            LeaseKeeper.TopicName,
            bytes,
            LeaseLink.CallTimeout,
            default
        );
        Cluster.Within(1, () => call.IsCompleted);
        return ExchangeCodec.ReadReply(call.Result)!;
    }
}
