using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Host.Tests.Simulated;

/// <summary>A source of keys, seeds or addresses that fails is named once, and counts again when it is well.</summary>
public sealed class FaultySourceTests
{
    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void Keys_that_could_not_be_read_are_a_hint_and_are_read_again_without_a_sign()
    {
        var (old, key) = (_cluster.DrawKey(), _cluster.DrawKey());
        var all = _cluster.Form(2, prepare: machine => machine.KeyFile = [old]);
        all[0].KeyFile = null;
        all[0].Do(all[0].Parts.Keys.ProviderChanged);
        _cluster.Run(300);
        Assert.NotNull(all[0].Hint(SwimHintKind.BadKeys));

        // As after chown, which changes neither the time nor the length of a file.
        all[0].KeyFile = [key];
        _cluster.Within(70, () => all[1].HasOnly(key));
        Assert.Null(all[0].Hint(SwimHintKind.BadKeys));
        Assert.Equal(1, all[0].Logged(TestLog.KeyProviderFailed));
    }

    [Fact]
    public void A_provider_of_keys_that_hangs_is_a_hint_until_it_answers()
    {
        var (old, key) = (_cluster.DrawKey(), _cluster.DrawKey());
        var all = _cluster.Form(2, prepare: machine => machine.KeyFile = [old]);
        (all[0].DiskSeconds, all[1].KeyFile) = (300, [key]);
        all[1].Do(all[1].Parts.Keys.ProviderChanged);
        _cluster.Within(60, () => all[0].Hint(SwimHintKind.KeysHang) is not null);

        all[0].DiskSeconds = 0.01;
        _cluster.Within(400, () => all[0].HasOnly(key) && all[0].Hint(SwimHintKind.KeysHang) is null);
        Assert.Single(all[0].Process.Log.Entries(), entry => entry.Message.Contains("has not answered"));
    }

    [Fact]
    public void A_member_whose_provider_fails_from_the_start_does_not_take_itself_for_the_first()
    {
        var provider = new ScriptedSeeds { Seeds = null };
        var member = _cluster.Start(VirtualCluster.Defaults with { SeedProviders = [provider] });
        _cluster.Run(300);
        Assert.False(member.Parts.Permit.MayFoundLease);
        Assert.Contains("ScriptedSeeds gives none", member.Hint(SwimHintKind.NoAnswer)?.Text);
        Assert.Equal(1, member.Logged(TestLog.SeedsUnavailable));

        provider.Seeds = [member.Seed];
        _cluster.Within(10, () => member.Parts.Permit.MayFoundLease);
        Assert.Null(member.Hint(SwimHintKind.NoAnswer));
    }

    [Fact]
    public async Task A_provider_of_seeds_that_never_answers_is_given_up_so_that_it_is_asked_again()
    {
        var clock = new FakeTimeProvider();
        var options = VirtualCluster.Defaults with { TimeProvider = clock };
        var reading = Errands.RunAsync(new ReadSeeds(new Mute()), options, Deadline.Token);
        clock.Advance(TimeSpan.FromMinutes(2));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading.Within("it is given up"));
    }

    [Theory]
    [InlineData("seeds")]
    [InlineData(".")]
    public async Task A_file_of_seeds_that_is_missing_or_a_folder_is_named(string name)
    {
        using var folder = new Folder();
        using var seeds = new FileSeedProvider(folder[name]);
        Assert.Empty(await seeds.GetSeedsAsync(Deadline.Token));
        Assert.Contains(Path.GetFullPath(folder[name]), seeds.Fault);
    }

    /// <summary>The log tells a repetition by its text.</summary>
    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_silent_name_server_is_reported_in_the_same_words_each_time()
    {
        using var names = new LoopbackNameServer();
        var fault = await Assert.ThrowsAsync<SocketException>(() =>
            names.ResolveAsync("_swim._udp.silent.org")
        );
        Assert.Equal("no name server answers", fault.Message);
    }

    private sealed class Mute : ISeedProvider
    {
        public event EventHandler? SeedsChanged
        {
            add { }
            remove { }
        }

        public ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
            new(new TaskCompletionSource<IReadOnlyList<SeedAddress>>().Task);
    }
}
