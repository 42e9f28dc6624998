using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>Knows the active member behind each <see cref="InstanceToken"/>. Requests use it without the lock.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A source without a timer has nothing to dispose.")]
internal sealed class InstanceDirectory(IExtensionEffects effects) : Extension(effects)
{
    // Limits the wait for an unknown token, because a new instance can answer a client before gossip has brought its token here.
    private static readonly TimeSpan GossipTime = TimeSpan.FromSeconds(1);

    // Limits that wait while the member is joining, because this instance can get requests before it has heard of the others.
    private static readonly TimeSpan JoinTime = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, NodeIdentity> _members = [];
    private readonly Dictionary<NodeIdentity, string> _tokens = [];
    private readonly CancellationTokenSource _leaving = new();
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Is cancelled when the member is about to leave, which is after its <c>DrainTime</c>.</summary>
    public CancellationToken Leaving => _leaving.Token;

    public bool Knows(string token) => _members.ContainsKey(token);

    public bool IsGone(Destination.Home home) => home.IsGone(Member);

    public bool IsDraining(NodeIdentity member) => Member.Snapshot!.GetMetadata(member).IsDraining;

    /// <summary>Chooses another instance that is not stopping; null if there is none, or this member can no longer forward.</summary>
    public NodeIdentity? FindSuccessor()
    {
        if (Member.View is not { Phase: MemberPhase.Joined, Snapshot.Identity: var self })
        {
            return null;
        }

        var others = _members.Values.Where(one => one != self && !HasEnded(one) && !IsDraining(one)).ToList();
        return others.Count > 0 ? others[RandomNumberGenerator.GetInt32(others.Count)] : null;
    }

    /// <summary>Returns the active member that has the token. Waits briefly for gossip about an unknown token, and then returns null.</summary>
    public async ValueTask<NodeIdentity?> FindAsync(string token, CancellationToken aborted)
    {
        var clock = Member.StopClock;
        var startedAt = clock.GetTimestamp();

        while (true)
        {
            var changed = _changed.Task;

            if (_members.TryGetValue(token, out var member))
            {
                return member;
            }

            var remaining = (Member.View.IsSeeking ? JoinTime : GossipTime) - clock.GetElapsedTime(startedAt);

            if (remaining <= TimeSpan.Zero || aborted.IsCancellationRequested)
            {
                return null;
            }

            await changed
                .WaitAsync(remaining, clock, aborted)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public override void Changed(IReadOnlyCollection<NodeIdentity> members)
    {
        // A process keeps its token under a new identity, so the old identity has to be removed first.
        foreach (var member in members.OrderBy(member => TokenOf(member) is not null))
        {
            var token = TokenOf(member);

            if (_tokens.TryGetValue(member, out var known) && known != token)
            {
                _tokens.Remove(member);
                _members.TryRemove(known, out _);
            }

            if (token is not null && _members.TryAdd(token, member))
            {
                _tokens[member] = token;
            }
        }

        var ended = _changed;
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Pool.Complete(ended);
    }

    public override void Finish(Ending ending) => Effects.Cancel(_leaving);

    public override void Stop() => Effects.Cancel(_leaving);

    private bool HasEnded(NodeIdentity member) => Member.StateOf(member).HasEnded;

    private string? TokenOf(NodeIdentity member) =>
        View.Snapshot is { } snapshot && snapshot.StandingOf(member) == Standing.Active
            ? snapshot.GetMetadata(member).Tags.GetValueOrDefault(InstanceToken.Tag)
            : null;
}
