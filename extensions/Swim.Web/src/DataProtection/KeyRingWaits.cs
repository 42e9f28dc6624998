using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// The methods in which a thread waits for other instances. They block, each with a timeout, because Data Protection is synchronous. They use
/// Task.Wait, because the thread pool adds threads for those that block in Task.Wait, and ending a wait needs a pool thread too.
/// </summary>
internal sealed class KeyRingWaits(KeyRingReplica replica, KeyRingExtension extension, IMemberContext member)
{
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly LookupBudget _budget = new(member.StopClock);

    /// <inheritdoc cref="KeyRingExtension.FirstExchange"/>
    public StartupWait FirstExchange => extension.FirstExchange;

    /// <summary>Blocks until the first exchange is over, unless the caller is part of the host's start, for which the member itself waits.</summary>
    public void ForFirstExchange() => member.HostStart.WaitFor(FirstExchange.EndToBlockOn);

    /// <summary>Waits until the other instances have the current ring, so that they know a new key before anything is protected with it.</summary>
    public void ForConfirmations() => extension.ShareAsync().Wait(MaxWait);

    public void ForKey(Guid id)
    {
        ForFirstExchange();
        LookForAsync(id).Wait();
    }

    /// <summary>
    /// Looks for unknown keys in the directory and at the other instances, if the <see cref="LookupBudget"/> allows that. The task ends as soon as
    /// the keys arrive, so that an instance that does not answer delays no valid login.
    /// </summary>
    public async Task LookForAsync(params List<Guid> ids)
    {
        var changed = replica.Changed;
        var members = (member.Snapshot?.Members ?? []).Select(peer => peer.Identity);
        var wanted = ids.FindAll(id => !replica.Knows(id) && !_budget.HasMissed(id, members));

        if (wanted is [] || _budget.TryEnter(extension.LookUpAsync) is not { } lookup)
        {
            return;
        }

        using var limit = new CancellationTokenSource(MaxWait, member.StopClock);
        var ended = lookup.WaitAsync(limit.Token);

        while (!wanted.TrueForAll(replica.Knows) && !ended.IsCompleted)
        {
            await Task.WhenAny(ended, changed).ConfigureAwait(false);
            changed = replica.Changed;
        }

        _budget.Leave(wanted.FindAll(id => !replica.Knows(id)), members);
    }
}
