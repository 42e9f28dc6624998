namespace Swim.Host;

/// <summary>
/// Writes this member's states and events: chooses their versions (R17.6), and decides whether the member may still write after its leave (R17.8).
/// </summary>
internal sealed class OwnWrites(HostedMember member)
{
    // The last year in which the clock is used for versions. Peers would refuse a later version (R17.2), and with it all further writes of this member.
    private const int LastPlausibleYear = 2090;

    private ulong Time => member.Clock.GetUtcNow().Year <= LastPlausibleYear ? member.Clock.Generation : 0;

    /// <summary>
    /// Sets a key of the application. The value replaces all values that were written earlier by the clock, even values that are unknown here.
    /// </summary>
    /// <param name="encodedLifetime">The encoded lifetime of the value (R17.4); null for no lifetime.</param>
    public void SetState(string key, ReadOnlyMemory<byte> value, NodeIdentity? encodedLifetime = null) =>
        Set(Time, key, value, encodedLifetime ?? member.Identity, isPastLimit: false);

    /// <summary>Removes a key of the application, even if the shared state is full (R17.10).</summary>
    public void RemoveState(string key, NodeIdentity encodedLifetime) =>
        Set(Time, key, default, encodedLifetime, isPastLimit: true);

    /// <summary>
    /// Sets a key of one of Swim's features. The version follows the known version instead of the clock, so the value gets no advantage over values that are
    /// unknown here.
    /// </summary>
    public void UpdateState(string key, ReadOnlyMemory<byte> value) =>
        Set(time: 0, key, value, member.Identity, isPastLimit: true);

    public void Publish(string name, ReadOnlyMemory<byte> payload)
    {
        if (member.Life.Now.IsFinishing)
        {
            member.Instance.PublishWithAge(name, payload, member.Runtime);
            NoteIfLate();
        }
        else
        {
            member.Instance.PublishEvent(name, payload, member.Runtime);
        }
    }

    public bool Broadcast(ReadOnlySpan<byte> data)
    {
        var isNew = member.Instance.AddBroadcast(data);
        NoteIfLate();
        return isNew;
    }

    private void Set(ulong time, string key, ReadOnlyMemory<byte> value, NodeIdentity owner, bool isPastLimit)
    {
        if (member.Life.Now is { Stage: LifeStage.Left, IsStopping: false })
        {
            throw new SwimException(
                SwimError.NotConnected,
                "This member has left the cluster. Call RejoinAsync before it writes again."
            );
        }

        member.Instance.SetStateAt(time, key, owner, value, isPastLimit, member.Runtime);
        NoteIfLate();
    }

    private void NoteIfLate()
    {
        if (member.Life.Now.IsFinishing)
        {
            member.Notice(new Finding.WroteLate());
        }
    }
}
