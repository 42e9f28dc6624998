using System.Net;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>
/// Asks members what they believe, by a query of the cluster. However many browsers want to know, the cluster is asked at most
/// once a second. Safe for threads.
/// </summary>
#pragma warning disable CA1001 // A semaphore holds nothing to dispose of, as long as there is no wait handle.
internal sealed class BeliefGathering(ISwimCluster cluster, TimeProvider clock)
#pragma warning restore CA1001
{
    /// <summary>The members that are asked beside this one. More would hardly say anything else.</summary>
    private const int MaxAsked = 15;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(4);

    private readonly SemaphoreSlim _turn = new(1);
    private GatheredBeliefs? _latest;
    private IPEndPoint? _focus;
    private long _askedAt;

    /// <summary>What members believe now, or did a few seconds ago.</summary>
    /// <param name="focus">The address of a member that is to be among those asked, if it is active; null for any.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<GatheredBeliefs> ReadAsync(IPEndPoint? focus, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);

        try
        {
            if (_latest is { } latest)
            {
                var age = clock.GetElapsedTime(_askedAt);

                if (age < KeptFor && IsAbout(latest, focus) && !HasChanged(latest, focus))
                {
                    return latest;
                }

                if (age < Pause)
                {
                    await Task.Delay(Pause - age, clock, cancellationToken).ConfigureAwait(false);
                }
            }

            _askedAt = clock.GetTimestamp();
            _latest = await GatherAsync(focus, cancellationToken).ConfigureAwait(false);
            _focus = focus;
            return _latest;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Whether a new question would not ask the member in focus either, or these answers have its own.</summary>
    private bool IsAbout(GatheredBeliefs gathered, IPEndPoint? focus) =>
        focus is null
        || focus.Equals(_focus)
        || gathered.Asked.Any(member => member.EndPoint.Equals(focus))
        || !cluster.Snapshot.Members.Any(record => record.Identity.EndPoint.Equals(focus));

    /// <summary>Whether the member in focus has changed since these answers, which would then contradict its status on the page.</summary>
    private bool HasChanged(GatheredBeliefs gathered, IPEndPoint? focus)
    {
        return focus is not null && StatusIn(gathered.Own) != StatusIn(cluster.Snapshot);

        MemberStatus? StatusIn(SwimSnapshot<NodeIdentity> snapshot) =>
            snapshot.TryGetMember(NodeIdentity.Unknown(focus), out var record) ? record.Status : null;
    }

    private async Task<GatheredBeliefs> GatherAsync(IPEndPoint? focus, CancellationToken cancellationToken)
    {
        var snapshot = cluster.Snapshot;
        var asked = Choose(snapshot, focus);
        var beliefs = new List<SwimBeliefs> { SwimBeliefs.Of(snapshot) };

        try
        {
            await foreach (
                var answer in cluster.AskBeliefsAsync(asked, Timeout, cancellationToken).ConfigureAwait(false)
            )
            {
                beliefs.Add(answer);
            }
        }
        catch (Exception exception) when (exception is SwimException or ObjectDisposedException)
        {
            // The member left or ended. What it believed until then is known.
        }
        catch (NotSupportedException)
        {
            // The protocol of the cluster has no questions, as that of foca. This member's own beliefs are all there is.
            asked.Clear();
        }

        return new GatheredBeliefs(clock.GetUtcNow().UtcDateTime, snapshot, asked, beliefs);
    }

    /// <summary>The member in focus, and others evenly among the addresses, so that the same are asked the next time.</summary>
    private static List<NodeIdentity> Choose(SwimSnapshot<NodeIdentity> snapshot, IPEndPoint? focus) =>
        [
            .. snapshot
                .Members.Select(record => record.Identity)
                .Where(member => member.EndPoint.Equals(focus))
                .Concat(MemberSample.Of(snapshot, MaxAsked))
                .Distinct()
                .Take(MaxAsked),
        ];
}

/// <summary>What several members believe.</summary>
/// <param name="Time">When the last answer arrived.</param>
/// <param name="Own">What the member that asked knew when it did.</param>
/// <param name="Asked">The other members that were asked.</param>
/// <param name="Beliefs">Those of the member that asked, and then those of the members that answered.</param>
internal sealed record GatheredBeliefs(
    DateTime Time,
    SwimSnapshot<NodeIdentity> Own,
    IReadOnlyList<NodeIdentity> Asked,
    IReadOnlyList<SwimBeliefs> Beliefs
);
