using Swim.Host;

namespace Swim.Caching;

/// <summary>Gives a <see cref="Backplane"/> the real member and its messenger.</summary>
internal sealed class BackplaneWorld(
    string topic,
    ISwimCluster cluster,
    ISwimMessenger messenger,
    ISwimSubscription subscription,
    TimeProvider clock
) : IBackplaneWorld
{
    private volatile bool _hasStarted;
    private volatile bool _hasJoined;

    public SwimSnapshot<NodeIdentity>? Snapshot => _hasStarted || Node is not null ? cluster.Snapshot : null;

    /// <summary>Whether this instance has ever tried to send a removal.</summary>
    public bool HasPublished { get; private set; }

    // The others send no messages to a member whose tags leave no room for its offer.
    public bool HasChannels =>
        (cluster as ITraitsRequester)?.NodeOptions.Streams == true && Node?.OfferRefusal?.IsWithdrawn != true;

    public bool MayBeCutOff => Node?.MayBeCutOff == true;

    public TimeSpan UnconfirmedTime =>
        HasChannels ? subscription.UnconfirmedTime
        : _hasJoined ? TimeSpan.Zero
        : TimeSpan.MaxValue;

    public TimeSpan SinceAnsweredProbe =>
        cluster.RecentProbes.LastOrDefault(probe => probe.RoundTrip is not null)
            is { RoundTrip: not null } last
            ? (clock.GetUtcNow() - last.StartedAt).Duration()
            : TimeSpan.MaxValue;

    public IReadOnlyList<NodeIdentity> Others =>
        HasChannels ? [.. messenger.GetReceivers(topic).Where(one => one != cluster.Identity)] : [];

    private SwimNode? Node => SwimService.NodeOf(cluster);

    /// <summary>The member has started, so it can be read without waiting, also after its end.</summary>
    public void Started() => _hasStarted = true;

    /// <summary>The member has joined, and has waited for the tags that tell which other members have this cache.</summary>
    public void Joined() => _hasJoined = true;

    public void RequestConfirmation() => (subscription as NodeSubscription)?.RequestConfirmation();

    public async ValueTask<string?> PublishAsync(byte[] message)
    {
        HasPublished = true;

        try
        {
            await messenger.PublishAsync(topic, message, CancellationToken.None).ConfigureAwait(false);
            return null;
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            // Without channels, the removals travel as events.
            return exception is SwimMessageException { Error: MessageError.NotSupported }
                ? null
                : exception.Message;
        }
    }

    public void Send(NodeIdentity to, byte[] message, Action failed) => _ = SendAsync(to, message, failed);

    public void Call(NodeIdentity to, byte[] message, TimeSpan timeout, Action<CallResult> ended) =>
        _ = CallAsync(to, message, timeout, ended);

    private static bool IsFailure(Exception exception) =>
        exception is SwimMessageException or ObjectDisposedException;

    private async Task SendAsync(NodeIdentity to, byte[] message, Action failed)
    {
        try
        {
            await messenger.SendAsync(to, topic, message, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            failed();
        }
    }

    private async Task CallAsync(NodeIdentity to, byte[] message, TimeSpan timeout, Action<CallResult> ended)
    {
        CallResult result;

        try
        {
            var reply = await messenger.CallAsync(to, topic, message, timeout).ConfigureAwait(false);
            result = new CallResult(reply);
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            result = CallResult.Of(exception);
        }

        ended(result);
    }
}
