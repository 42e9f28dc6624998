namespace Swim.Host.Tests;

/// <summary>Members say what they believe of the others.</summary>
public sealed class BeliefsTests : NodeTests
{
    /// <summary>All hear the question. It ends with the last answer, although others say nothing.</summary>
    [Fact]
    public async Task Those_that_are_asked_say_what_they_believe_and_no_others()
    {
        var nodes = await Cluster.FormAsync(4);
        var answers = await AskAsync(nodes[0], nodes[1], nodes[2]).Within("both answer");

        foreach (var node in nodes[1..3])
        {
            var beliefs = Assert.Single(answers, answer => answer.Observer == node.Identity);
            Assert.True(beliefs.IsComplete);
            Assert.Equal(
                nodes.Except([node]).Select(other => $"{other.Identity}").Order(),
                beliefs.Records.Select(record => $"{record.Identity}").Order()
            );
        }
    }

    [Fact]
    public void Where_not_all_fits_what_went_wrong_comes_first()
    {
        const int Count = 5_000;
        MemberRecord<NodeIdentity>[] records = [.. Crowd(2, Count - 1), Down(At(Count + 1), 3)];
        var observer = At(1);
        var link = records[Count - 2].Identity;
        var content = BeliefsFormat.Encode(new SwimBeliefs(observer, 2, true, records, true, [link]));
        Assert.InRange(content.Length, 1, SharedItem.MaxLength);

        var read = BeliefsFormat.Decode(observer, content.Span)!;
        Assert.Equal(
            (observer, 2, true, false),
            (read.Observer, read.LocalHealth, read.IsImpaired, read.IsComplete)
        );
        Assert.InRange(read.Records.Count, 3_400, Count - 1);
        Assert.Equal([link], read.ImpairedLinks);
        Assert.Contains(records[^1], read.Records.Take(2));
        Assert.Equal(read.Records.Count, read.Records.Distinct().Count());
    }

    [Fact]
    public void Junk_is_no_belief()
    {
        var observer = At(1);
        var record = Alive(observer);
        var valid = BeliefsFormat.Encode(new SwimBeliefs(observer, 0, false, [record], true, []));
        Assert.NotNull(BeliefsFormat.Decode(observer, valid.Span));

        for (var length = 0; length < valid.Length; length++)
        {
            var beliefs = BeliefsFormat.Decode(observer, valid.Span[..length]);
            Assert.True(beliefs is null or { Records.Count: 0 });
        }

        Assert.Null(BeliefsFormat.Decode(observer, [2, .. valid.Span[1..]]));
    }

    /// <summary>Asks until all answers arrive: each is a datagram, which can be lost.</summary>
    private static async Task<List<SwimBeliefs>> AskAsync(SwimNode asker, params SwimNode[] asked)
    {
        while (true)
        {
            var identities = asked.Select(node => node.Identity).ToList();
            var answers = await asker
                .AskBeliefsAsync(identities, TimeSpan.FromSeconds(5), Deadline.Token)
                .ToListAsync(Deadline.Token);

            if (answers.Count == asked.Length)
            {
                return answers;
            }
        }
    }
}
