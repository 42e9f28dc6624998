using Swim.Compatibility.Tests.Mixed;

namespace Swim.Compatibility.Tests.Behaviour;

/// <summary>During an upgrade, an old member and two newer members with names give each key the same owner.</summary>
[Collection(nameof(MixedClusters))]
public sealed class MixedOwnersTests
{
    // The probes to wait for. After this many, each member has long had the metadata of all the others.
    private const int SettledProbes = 5;

    public static TheoryData<string, string?> OldMembers =>
        [
            .. from release in Release.Mixed
            from name in new[] { null, "web-1" }
            select (release.Version, name),
        ];

    [Theory]
    [MemberData(nameof(OldMembers))]
    public async Task Named_members_of_today_agree_with_a_member_of_a_release(string version, string? name) =>
        Assert.True(await AgreeAsync(Release.Of(version).WithOwnLibraries, name, ReleasedProgram.Today));

    /// <summary>Release 459 chose different owners in this cluster, which shows that the test above can fail.</summary>
    [Fact]
    public async Task Named_members_of_release_459_disagree_with_an_unnamed_member_of_release_297() =>
        Assert.False(
            await AgreeAsync(
                Release.Of(Release.V297).WithOwnLibraries,
                null,
                Release.Of(Release.V459).WithOwnLibraries
            )
        );

    private static async Task<bool> AgreeAsync(ReleasedProgram old, string? oldName, ReleasedProgram newer)
    {
        await using var first = new Member(old, oldName, null);
        await using var second = new Member(newer, "web-2", first.EndPoint);
        await using var third = new Member(newer, "web-3", first.EndPoint);
        Member[] members = [first, second, third];
        string?[] names = [oldName, "web-2", "web-3"];

        await Deadline.UntilAsync(
            () => members.All(member => member.Names.Order().SequenceEqual(names)),
            () => "all three own keys, and know each other's names"
        );
        var probes = members.Max(member => member.ProbesAnswered) + SettledProbes;
        await Deadline.UntilAsync(
            () => members.All(member => member.ProbesAnswered >= probes),
            () => "their probes are answered"
        );
        return members.DistinctBy(member => member.Owners).Count() == 1;
    }

    /// <summary>The class <c>OwningMember</c> of the released program, with the libraries beside that program.</summary>
    private sealed class Member(ReleasedProgram program, string? name, IPEndPoint? seed) : IAsyncDisposable
    {
        private readonly object _inner = Activator.CreateInstance(
            program.Loaded.Assembly.GetType("Swim.Released.Mixed.OwningMember", throwOnError: true)!,
            name,
            seed
        )!;

        public IPEndPoint EndPoint => Get<IPEndPoint>(nameof(EndPoint));

        public long ProbesAnswered => Get<long>(nameof(ProbesAnswered));

        public string?[] Names => Get<string?[]>(nameof(Names));

        public string Owners => Get<string>(nameof(Owners));

        public ValueTask DisposeAsync() => ((IAsyncDisposable)_inner).DisposeAsync();

        private T Get<T>(string property) => (T)_inner.GetType().GetProperty(property)!.GetValue(_inner)!;
    }
}
