using System.Runtime.CompilerServices;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// An <see cref="IOwnership"/> for programs that do not use <c>AddOwnership</c>. It keeps the assignment of
/// keys to members up to date as the membership changes.
/// </summary>
public sealed class ClusterOwnership : IOwnership, IAsyncDisposable
{
    private const string NoOwner =
        "No member owns keys, so OwnerOf gives null. Give a member the name or the tags that the Filter of the ownership asks for, and a weight above 0.";

    private readonly ISwimCluster _cluster;
    private readonly MemberChoice _choice;
    private readonly bool _needsOwnership;
    private readonly PlacementKey _placeBy;
    private readonly MapMaker _maker;
    private readonly IMemberContext _member;
    private readonly Lock _making = new();
    private readonly LatestValue<OwnershipMap> _map = new(OwnershipMap.Empty);
    private readonly CancellationTokenSource _disposed = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _following = Task.CompletedTask;

    /// <param name="cluster">The member that runs here.</param>
    /// <param name="options">Which members own keys.</param>
    /// <param name="serviceTags">The tags that an owner needs beside those of the options' filter; null for none.</param>
    internal ClusterOwnership(
        ISwimCluster cluster,
        OwnershipOptions options,
        IReadOnlyDictionary<string, string>? serviceTags = null
    )
    {
        var own = options.Checked();

        // A filter of the application names the owners itself, as a gateway does for the servers behind it.
        _needsOwnership = own.Filter.Matches(MemberMetadata.None);

        if (serviceTags is { Count: > 0 })
        {
            var tags = own.Filter.Tags.UnionBy(serviceTags, tag => tag.Key).ToDictionary();
            own.Filter = new MemberFilter { Names = own.Filter.Names, Tags = tags };
        }

        _cluster = cluster;
        _member = cluster.GetContext();
        _choice = new MemberChoice(own.Filter, own.WeightTag, own.ZoneTag)
        {
            NeedsSameProgram = own.Filter.Matches(MemberMetadata.None),
        };
        _placeBy = own.PlaceBy;
        _maker = new MapMaker(own);
    }

    /// <summary>Starts tracking which member of a cluster owns each key.</summary>
    /// <param name="cluster">The local member, such as a <see cref="SwimNode"/>.</param>
    /// <param name="options">Which members own keys; null for all that have an ownership, in equal shares.</param>
    /// <returns>The ownership. It stops when you dispose it, or when the member stops.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound. Or the cluster is no member of Swim's own.</exception>
    public static ClusterOwnership Start(ISwimCluster cluster, OwnershipOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var ownership = new ClusterOwnership(cluster, options ?? new OwnershipOptions());
        ownership.Start();
        return ownership;
    }

    /// <inheritdoc />
    public OwnershipMap Current =>
        // A caller that waited for the join may be here before the first event.
        _map.Value
            is { Epoch: 0 }
        && !_ended.Task.IsCompleted
        && KnowsOwners()
            ? Update()
            : _map.Value;

    /// <inheritdoc />
    public NodeIdentity? OwnerOf(KeyHash key) => Current.OwnerOf(key);

    /// <inheritdoc />
    public IReadOnlyList<NodeIdentity> OwnersOf(KeyHash key, int count) => Current.OwnersOf(key, count);

    /// <inheritdoc />
    public bool IsMine(KeyHash key) => Current.IsMine(key);

    /// <inheritdoc />
    public async IAsyncEnumerable<OwnershipChange> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var seen = OwnershipMap.Empty;

        while (true)
        {
            var (map, replaced) = _map.Read();

            if (map != seen)
            {
                yield return new OwnershipChange(seen, map);
                seen = map;
            }
            else if (_ended.Task.IsCompleted)
            {
                yield break;
            }
            else
            {
                var change = Task.WhenAny(replaced, _ended.Task).WaitAsync(cancellationToken);
                await _member.HostStart.Explain(change, "IOwnership.WatchAsync").ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Stops tracking the membership, and ends all sequences of <see cref="WatchAsync"/>. The last map stays
    /// readable. Without a filter, the other members take over the keys of a member that has no ownership left.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync().ConfigureAwait(false);
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        End();
    }

    internal void Start()
    {
        _following = FollowAsync(_disposed.Token);
        _member.Watch("ownership", _following);
        _member.TestHost?.AddCatchUp(CatchUp);
    }

    /// <summary>
    /// A draining member wants no new work, so it owns keys only while no other member would. All owners must follow this rule, because two owners
    /// would otherwise send each other the requests for a key.
    /// </summary>
    private static ChosenMember[] WithoutDraining(
        ChosenMember[] members,
        SwimSnapshot<NodeIdentity> snapshot
    ) =>
        Array.FindAll(members, member => !snapshot.GetMetadata(member.Identity).IsDraining) is [_, ..] staying
            ? staying
            : members;

    private void CatchUp()
    {
        if (_map.Value.Epoch > 0 || KnowsOwners())
        {
            Update();
        }
    }

    /// <summary>A member learns of the others before their tags, and in between it would choose only itself and own every key.</summary>
    private bool KnowsOwners() =>
        _member.View.Permit.MayServe
        && (
            !_cluster.Snapshot.LacksAnyMetadata()
            || _cluster.WaitForTagsAsync(CancellationToken.None).IsCompletedSuccessfully
        );

    private async Task FollowAsync(CancellationToken stop)
    {
        // A member may have several maps.
        var subject = Guid.NewGuid().ToString();
        OwnershipPage? page = null;
        _member.CountOwnership(hasBegun: true);

        try
        {
            await _cluster.WaitForStartAsync(stop).ConfigureAwait(false);
            using var telemetry = new OwnershipTelemetry(_member, _choice.Filter);

            // Alone, it would own every key beside the members that it has not reached yet.
            await _cluster.WaitForAdmissionAsync(stop).ConfigureAwait(false);
            await _cluster.WaitForTagsAsync(stop).ConfigureAwait(false);

            await foreach (var _ in _cluster.WatchAsync(stop).ConfigureAwait(false))
            {
                var map = Update();
                var owners = map.Members;
                telemetry.Report(map);
                page ??= OwnershipPage.Show(_cluster, this);
                var hasNoOwner =
                    owners.Count == 0 && _cluster.Snapshot.ConnectionState != ConnectionState.Defunct;
                _cluster.SetHint(SwimHintKind.NoOwner, subject, hasNoOwner ? NoOwner : null);
                _cluster.SetHint(
                    SwimHintKind.ForeignOwner,
                    subject,
                    _choice.Filter.Matches(MemberMetadata.None)
                        ? ForeignOwnerHint.Of(owners, _cluster.Snapshot)
                        : null
                );
            }
        }
        finally
        {
            _cluster.SetHint(SwimHintKind.NoOwner, subject, null);
            _cluster.SetHint(SwimHintKind.ForeignOwner, subject, null);
            _member.CountOwnership(hasBegun: false);
            page?.Remove(this);
            End();
        }
    }

    private void End()
    {
        using var scope = _making.EnterScope();
        _ended.TrySetResult();
    }

    /// <summary>By the latest members, and not those of an event: after many events at once one map is enough.</summary>
    private OwnershipMap Update()
    {
        using var scope = _making.EnterScope();

        if (_ended.Task.IsCompleted)
        {
            return _map.Value;
        }

        var snapshot = _cluster.Snapshot;

        // Without syncs, as with foca's packets, a member never learns whether an older member has an ownership.
        var hasMetadata = _member.Options is { Config.Syncs: true };
        var members = (_choice with { NeedsOwnership = _needsOwnership && hasMetadata }).From(snapshot);
        members = WithoutDraining(members, snapshot);

        if (_placeBy == PlacementKey.Name)
        {
            members = NamePlacement.Apply(members, snapshot);
        }

        if (_maker.Next(_map.Value, members, snapshot.Identity) is { } next)
        {
            _map.Replace(next);
        }

        return _map.Value;
    }
}
