using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Host;

/// <summary>
/// A cluster of test hosts in one process, which a test can crash, split and give a fake clock. Pass the same object to <c>IsolateSwim</c> of each
/// host. They can then start and stop in any order, also at the same time. They share a random key, so members of other tests cannot join them.
/// </summary>
/// <remarks>Its methods name a host by its services: <c>Services</c> of a <c>WebApplicationFactory</c> or of an <c>IHost</c>.</remarks>
public sealed class SwimTestCluster
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// The function that moves the test's fake clock forward, such as <c>Advance</c> of a <c>FakeTimeProvider</c>. Register that clock as the
    /// <see cref="TimeProvider"/> of each host. The default is null, for hosts that use the real time.
    /// </summary>
    [JsonIgnore]
    public Action<TimeSpan>? AdvanceClock
    {
        get;
        init => (field, Time) = (value, value is null ? null : new TestTime(Members, value));
    }

    internal TestClusterMembers Members { get; } = new();

    /// <summary>Advances the fake clock; null if the cluster has no fake clock.</summary>
    internal TestTime? Time { get; private init; }

    /// <summary>
    /// Waits until the members of all hosts that run now know each other, with their names, tags and subscriptions, and no longer know those that have
    /// stopped, have crashed, or are on another side of a split. Their ownership maps then list the same members. If the cluster has a fake clock, this advances that clock for as long as it takes.
    /// </summary>
    /// <remarks>A <c>WebApplicationFactory</c> starts its host only when it is first used, so create its client before.</remarks>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">No host of this cluster runs, or a host does not use the cluster's fake clock.</exception>
    public async Task WaitUntilFormedAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            await WaitUntilAsync(IsFormed, cancellationToken).ConfigureAwait(false);
            var joins = Task.WhenAll(
                Members.Running.Select(one => one.Node!.WaitWhileJoiningAsync(cancellationToken))
            );
            await WaitUntilAsync(HaveJoined, cancellationToken).ConfigureAwait(false);
            await joins.WaitAsync(cancellationToken).ConfigureAwait(false);
            Members.CatchUp();
        }
        catch (OperationCanceledException error) when (Members.Running.Exists(one => one.HasStoppedClock))
        {
            throw error is TaskCanceledException
                ? new TaskCanceledException(TestMember.ClockAdvice, error, error.CancellationToken)
                : new OperationCanceledException(TestMember.ClockAdvice, error, error.CancellationToken);
        }

        // Without a fake clock, this wait is skipped, because the joins end without anything advancing the time.
        bool HaveJoined() => Time is null || Members.Running.TrueForAll(one => one.Node!.Life.HasState);
    }

    /// <summary>
    /// Lets time pass on the cluster's fake clock. It moves in steps of at most half a second, and the members finish each step before the
    /// next, so no member is suspected and no scheduled run is skipped.
    /// </summary>
    /// <remarks>The clock waits up to two real seconds for each scheduled run of a job. It does not wait for your own background services.</remarks>
    /// <param name="time">How much time passes. With zero, it only waits until the members have nothing to do.</param>
    /// <param name="cancellationToken">Cancels the wait. The clock keeps the steps that it has made.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative.</exception>
    /// <exception cref="InvalidOperationException">The cluster has no fake clock, a host does not use that clock, or the clock advances too fast by itself.</exception>
    public Task AdvanceAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        return Time?.PassAsync(time, cancellationToken)
            ?? throw new InvalidOperationException(
                "This test cluster has no fake clock. Create it as new SwimTestCluster { AdvanceClock = clock.Advance }, and register that clock as the TimeProvider of each host."
            );
    }

    /// <summary>
    /// Lets time pass on the cluster's fake clock until a task has ended, such as a request, a hub call or a wait for leadership, and then awaits
    /// that task. Without a fake clock, it only awaits the task.
    /// </summary>
    /// <remarks>
    /// The clock moves as in <see cref="AdvanceAsync"/>, but only while the task seems to need that. If no host knows that the task waits for time,
    /// the task first gets two real seconds to end by itself.
    /// </remarks>
    /// <param name="task">The task, which has begun.</param>
    /// <param name="limit">The most time that may pass on the fake clock.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the task.</param>
    /// <param name="description">Names the task in the error. The compiler passes the text of the first argument.</param>
    /// <exception cref="TimeoutException">The task has not ended within the limit. The message says what was still waiting in which host.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The limit is negative.</exception>
    /// <exception cref="InvalidOperationException">A host does not use the cluster's fake clock, or the clock advances too fast by itself.</exception>
    public async Task AdvanceUntilAsync(
        Task task,
        TimeSpan limit,
        CancellationToken cancellationToken = default,
        [CallerArgumentExpression(nameof(task))] string? description = null
    )
    {
        ArgumentNullException.ThrowIfNull(task);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, TimeSpan.Zero);

        if (Time is not null)
        {
            await Time.PassUntilAsync(task, limit, cancellationToken).ConfigureAwait(false);

            if (!task.IsCompleted)
            {
                throw new TimeoutException(
                    $"The task '{description}' has not ended after {limit} on the fake clock. {Members.Waits.Describe()}"
                );
            }
        }

        await task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="AdvanceUntilAsync(Task, TimeSpan, CancellationToken, string)"/>
    /// <typeparam name="T">The type of the task's result.</typeparam>
    /// <returns>The result of the task.</returns>
    public async Task<T> AdvanceUntilAsync<T>(
        Task<T> task,
        TimeSpan limit,
        CancellationToken cancellationToken = default,
        [CallerArgumentExpression(nameof(task))] string? description = null
    )
    {
        await AdvanceUntilAsync((Task)task, limit, cancellationToken, description).ConfigureAwait(false);
        return await task.ConfigureAwait(false);
    }

    /// <summary>
    /// Ends the members of a host and all their features, without a leave or any handover. The other hosts see what they would see after
    /// <c>kill -9</c>.
    /// </summary>
    /// <remarks>The runs of its jobs are cancelled, so their <c>finally</c> blocks still run. The rest of the host keeps running, so dispose it as usual. It cannot start again.</remarks>
    /// <param name="host">The services of the host.</param>
    /// <param name="cancellationToken">Cancels the wait for the end of the members.</param>
    /// <exception cref="ArgumentException">The host does not belong to this cluster, or has not started.</exception>
    public Task CrashAsync(IServiceProvider host, CancellationToken cancellationToken = default) =>
        Task.WhenAll(MembersOf(host, nameof(host)).Select(member => member.CrashAsync(cancellationToken)));

    /// <summary>
    /// Splits the network, so that no packet or message passes between the groups until <see cref="Heal"/>. The hosts that no group names,
    /// and those that start later, form one more group. A further split replaces this one.
    /// </summary>
    /// <param name="groups">The services of the hosts in each group.</param>
    /// <exception cref="ArgumentException">A host does not belong to this cluster, has not started, or is named twice.</exception>
    public void Split(params IEnumerable<IServiceProvider>[] groups)
    {
        ArgumentNullException.ThrowIfNull(groups);
        var sides = Array.ConvertAll(groups, group =>
            group.SelectMany(host => MembersOf(host, nameof(groups))).ToArray()
        );
        var named = sides.SelectMany(side => side).ToList();

        if (named.Count == 0 || named.Distinct().Count() < named.Count)
        {
            throw new ArgumentException("Name at least one host, and each host only once.", nameof(groups));
        }

        Members.Split(sides);

        if (Members.Running is [var first, _, ..] running && sides.Any(side => running.All(side.Contains)))
        {
            first.Warn(
                "Split has put all running test hosts into one group, so it separates none of them. Pass each side as an argument of its own, as in Split([a], [b, c])."
            );
        }
    }

    /// <summary>Ends a split. The sides find each other by themselves, which <see cref="WaitUntilFormedAsync"/> waits for.</summary>
    public void Heal() => Members.Split([]);

    private TestMember[] MembersOf(IServiceProvider host, string argument)
    {
        ArgumentNullException.ThrowIfNull(host, argument);
        return
            host.GetService<TestIsolation>() is { Started: [_, ..] members } isolation
            && isolation.Cluster == this
            ? members
            : throw new ArgumentException(
                "The host has no member in this test cluster. Call services.IsolateSwim(cluster) with this cluster, and start the host.",
                argument
            );
    }

    private bool IsFormed() =>
        Members.Running.Count > 0
            ? Members.IsFormed
            : throw new InvalidOperationException(
                "No host of this test cluster runs. Start the hosts first: a WebApplicationFactory starts at CreateClient."
            );

    private async Task WaitUntilAsync(Func<bool> holds, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(CheckPeriod);

        while (!holds())
        {
            if (Time is null)
            {
                await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false);
            }
            else
            {
                await Time.PassAsync(Time.Step, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
