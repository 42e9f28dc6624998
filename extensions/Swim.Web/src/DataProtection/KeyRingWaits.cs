using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>
/// The places where a thread waits for other instances. Data Protection is synchronous, so they block, and each has a time limit. They use
/// Task.Wait, because the thread pool makes up for threads that wait there, and the end of a wait needs the pool too.
/// </summary>
internal sealed class KeyRingWaits(KeyRingReplica replica, KeyRingExtension extension, IMemberContext member)
{
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly LookupBudget _budget = new(member.StopClock);

    /// <inheritdoc cref="KeyRingExtension.FirstExchange"/>
    public StartupWait FirstExchange => extension.FirstExchange;

    /// <summary>It does not wait if the caller is part of the host's start, which the member itself waits for.</summary>
    public void ForFirstExchange() => member.HostStart.WaitFor(FirstExchange.EndToBlockOn);

    /// <summary>Waits until the other instances have the current ring, so that they know a new key before anything is protected with it.</summary>
    public void ForConfirmations() => extension.ShareAsync().Wait(MaxWait);

    public void ForKey(Guid id)
    {
        ForFirstExchange();
        LookForAsync(id).Wait();
    }

    /// <summary>
    /// Looks for an unknown key in the directory and at the other instances, if the budget allows it. It ends as soon as the key is there, so
    /// that an instance that does not answer delays no valid login.
    /// </summary>
    public async Task LookForAsync(Guid id)
    {
        var changed = replica.Changed;

        if (replica.Knows(id) || _budget.TryEnter(extension.LookUpAsync) is not { } lookup)
        {
            return;
        }

        var ended = Task.WhenAny(lookup, Task.Delay(MaxWait, member.StopClock));

        while (!replica.Knows(id) && !ended.IsCompleted)
        {
            await Task.WhenAny(ended, changed).ConfigureAwait(false);
            changed = replica.Changed;
        }

        _budget.Leave();
    }
}
