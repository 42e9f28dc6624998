using System.Text.RegularExpressions;

namespace Swim.Host.Tests;

/// <summary>The stages of a member's life and their transitions, without a member.</summary>
public sealed class LifeTests
{
    private static readonly Life Seeking = Life.AtStart(seeks: true, syncs: true, Admission.Waiting);

    [Theory]
    [InlineData("Seeking", "Alone Fetching Ready Down Left Stopped")]
    [InlineData("Alone", "Fetching Ready Down Left Stopped")]
    [InlineData("Fetching", "Ready Down Left Stopped")]
    [InlineData("Ready", "Down Left Stopped")]
    [InlineData("Down", "Alone Fetching Ready Left Stopped")]
    [InlineData("Left", "Alone Fetching Ready Stopped")]
    [InlineData("Stopped", "Stopped")]
    public void A_stage_leads_to_these_stages_and_to_no_other(string stage, string legal)
    {
        var from = Enum.Parse<LifeStage>(stage);
        var life = from == LifeStage.Seeking ? Seeking : Seeking.Become(from);

        var reached = Enum.GetValues<LifeStage>()
            .Where(next => Record.Exception(() => life.Become(next)) is not InvalidOperationException)
            .Select(next => life.Become(next).Stage);

        Assert.Equal(legal, string.Join(' ', reached));
    }

    /// <summary>The model's table has no rejoin, no Down and no crash, and its members meet a cluster.</summary>
    [Fact]
    public void R17_7_the_stages_follow_each_other_as_the_phases_of_the_model_do()
    {
        var model = RepositoryFiles.Read("tla/sharing/SwimHandover.tla");
        var ofModel =
            from row in Regex.Matches(model, @"phase = ""(\w+)"" +-> \{(.*)\}")
            from next in Regex.Matches(row.Groups[2].Value, @"\w+")
            where row.Groups[1].Value != "off"
            select $"{row.Groups[1]} {next}";
        Dictionary<LifeStage, string> phases = new()
        {
            [LifeStage.Seeking] = "joining",
            [LifeStage.Fetching] = "joining",
            [LifeStage.Ready] = "ready",
            [LifeStage.Left] = "left",
            [LifeStage.Stopped] = "ended",
        };

        var ofCode =
            from before in phases
            from after in phases
            let life = before.Key == LifeStage.Seeking ? Seeking : Seeking.Become(before.Key)
            let isRejoin = before.Key == LifeStage.Left && after.Key != LifeStage.Stopped
            let isCrash = before.Key != LifeStage.Left && after.Key == LifeStage.Stopped
            where before.Value != after.Value && !isRejoin && !isCrash
            where Record.Exception(() => life.Become(after.Key)) is null
            select $"{before.Value} {after.Value}";

        Assert.Equal(ofModel.Order(), ofCode.Distinct().Order());
    }

    [Fact]
    public void A_member_without_seeds_has_joined_at_its_start()
    {
        var life = Life.AtStart(seeks: false, syncs: true, Admission.Admitted);

        Assert.Equal((LifeStage.Alone, false, true), (life.Stage, life.HoldsWrites, life.HasJoined));
    }

    [Fact]
    public void A_member_has_joined_when_it_neither_seeks_nor_holds_its_writes()
    {
        var fetching = Seeking.ReleaseWrites().Meet(joins: true);

        Assert.False(Seeking.ReleaseWrites().HasJoined);
        Assert.False(Seeking.Become(LifeStage.Alone).HasJoined);
        Assert.Equal((true, false), (fetching.HoldsWrites, fetching.HasJoined));
        Assert.True(fetching.ReleaseWrites() is { HasJoined: true, IsFetching: true });
        Assert.True(fetching.Become(LifeStage.Ready) is { HasJoined: true, HoldsWrites: false });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_that_has_acted_alone_fetches_only_if_it_joins_another(bool joins)
    {
        var life = Seeking.Become(LifeStage.Alone).ReleaseWrites().Meet(joins);

        Assert.Equal((joins, true), (life.IsFetching, life.HasJoined));
    }

    [Fact]
    public void A_member_finishes_from_its_leave_until_its_stop_ends_or_it_rejoins()
    {
        var stopping = Seeking.Become(LifeStage.Ready).BeginStop();
        var left = stopping.Become(LifeStage.Left);

        Assert.Equal((false, true), (stopping.IsFinishing, left.IsFinishing));
        Assert.False(left.EndStop().IsFinishing);
        Assert.False(left.Become(LifeStage.Fetching).Become(LifeStage.Left).IsFinishing);
    }

    [Fact]
    public void No_write_waits_after_the_stop() =>
        Assert.False(Seeking.Become(LifeStage.Stopped).HoldsWrites);

    [Fact]
    public void A_reader_that_sees_the_first_member_or_the_leave_sees_the_stage_that_follows()
    {
        var cluster = new VirtualCluster();
        var newcomer = cluster.Start(Defaults, cluster.Start());
        List<LifeStage> seen = [];

        // These events come before the core says that the member is Active.
        newcomer.Process.Told += occurred =>
            seen.AddRange(occurred.Kind == SwimEventKind.MemberUp ? [newcomer.Member.Life.Now.Stage] : []);
        cluster.Within(1, () => newcomer.Process.IsReady);
        newcomer.Leave();

        Assert.Equal([LifeStage.Fetching, LifeStage.Left], [.. seen, newcomer.Member.Life.Now.Stage]);
    }
}
