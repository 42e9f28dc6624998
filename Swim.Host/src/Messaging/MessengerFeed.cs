namespace Swim.Host;

/// <summary>What a <see cref="Messenger"/> needs to know of its own member.</summary>
/// <param name="Identity">The identity of the member.</param>
/// <param name="Credentials">The member's cluster names and keys.</param>
/// <param name="ProbePeriod">The member's probe period, from which the duration of gossip is estimated.</param>
/// <param name="HasMessages">Whether the member's wire protocol carries messages.</param>
/// <param name="HasTcp">Whether the member may use TCP. Otherwise all its connections use datagrams (R20.14).</param>
/// <param name="Networks">The addresses that other processes may have (R18.6).</param>
/// <param name="MaxPacketSize">The longest packet that the member may send as a datagram.</param>
internal sealed record OwnFacts(
    NodeIdentity Identity,
    string? Name,
    Credentials Credentials,
    TimeSpan ProbePeriod,
    bool HasMessages,
    bool HasTcp,
    NetworkSet Networks,
    int MaxPacketSize
);

/// <summary>
/// Tells the <see cref="Messenger"/> of a member what membership knows, and publishes the messenger's offer, the list of its message names. This
/// class only posts to the messenger, so the member never waits for messages (R20.9). It does nothing until messages are first used.
/// </summary>
/// <param name="post">Queues an action for the messenger. The actions run in order.</param>
internal sealed class MessengerFeed(HostedMember member, Action<Action<Messenger>> post) : Feature
{
    // The most received segments that may wait for the messenger. Further segments are dropped, and their senders retransmit them.
    private const int MaxWaitingSegments = 1024;

    private OwnFacts? _told;
    private AdmissionOutcome _toldAdmission;
    private int _waitingSegments;
    private MemberOffer? _undeclared;
    private volatile MemberOffer? _published;
    private volatile SwimSnapshot<NodeIdentity>? _snapshotAtJoin;

    /// <summary>
    /// The member's snapshot at its join, until the messenger has handled the join; otherwise null. The messages that wait for the join are routed by
    /// this snapshot. Any thread may read this property.
    /// </summary>
    public SwimSnapshot<NodeIdentity>? SnapshotAtJoin => _snapshotAtJoin;

    /// <summary>Tells the messenger all that is known now, and from then on each change.</summary>
    public void Activate()
    {
        if (_told is not null)
        {
            return;
        }

        if (!member.Options.HasMessages)
        {
            Log.DoubtfulSetting(
                member.Logger,
                $"This member can neither send nor receive messages. {MessageErrors.NotSupported().Message}"
            );
        }

        TellOwnFacts();

        // The snapshot is immutable, so the messenger can read it later.
        var snapshot = member.Snapshot;
        post(messenger =>
        {
            foreach (var record in snapshot.MembershipState)
            {
                Tell(messenger, record.Identity, snapshot);
            }
        });

        if (member.Life.Now.HasJoined)
        {
            TellJoined();
        }

        TellAdmission(member.Life.Now);
    }

    public override void LifeChanged(Life before, Life after)
    {
        if (_told is null)
        {
            return;
        }

        if (after.HasJoined && !before.HasJoined)
        {
            TellJoined();
        }

        TellAdmission(after);
    }

    /// <summary>Publishes the offer in the next tick, so that a burst of subscriptions is one change of the metadata.</summary>
    public void Declare(MemberOffer offer)
    {
        _undeclared = offer;
        DueAt = 0;
    }

    /// <summary>
    /// Whether the given offer is the one that was published last, or this member publishes no offers at all. Any thread may call this method.
    /// </summary>
    public bool HasPublished(MemberOffer? offer) =>
        ReferenceEquals(offer, _published) || !member.Options.HasMessages;

    public override void Tick()
    {
        if (_undeclared is not { } offer || member.IsDefunct || !member.Options.HasMessages)
        {
            return;
        }

        member.Metadata.SetOffer(member.Policy.IsStrict ? offer.AsStrict() : offer);
        (_undeclared, _published) = (null, offer);
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (_told is null)
        {
            return;
        }

        TellOwnFacts();

        if (occurred.HasBefore && occurred.Before.Identity != occurred.Identity)
        {
            var before = occurred.Before.Identity;
            post(messenger => Tell(messenger, before, snapshot));
        }

        var identity = occurred.Identity;
        post(messenger => Tell(messenger, identity, snapshot));
    }

    public override void Carried(ChannelSegment segment)
    {
        if (_told is null || Volatile.Read(ref _waitingSegments) >= MaxWaitingSegments)
        {
            return;
        }

        Interlocked.Increment(ref _waitingSegments);
        post(messenger =>
        {
            Interlocked.Decrement(ref _waitingSegments);
            messenger.Dialer.Received(segment);
        });
    }

    public override void Noticed(Finding finding)
    {
        if (_told is not null && finding is Finding.OwnKeysChanged or Finding.Returned)
        {
            TellOwnFacts();
            DueAt = 0;
        }
    }

    private static void Tell(Messenger messenger, NodeIdentity identity, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (identity.HasSameAddress(snapshot.Identity))
        {
            return;
        }

        var standing = snapshot.StandingOf(identity);
        messenger.Update(new PeerFacts(identity, standing, snapshot.GetMetadata(identity)));
    }

    private void TellJoined()
    {
        _snapshotAtJoin = member.Snapshot;
        post(messenger =>
        {
            messenger.Joined();
            _snapshotAtJoin = null;
        });
    }

    /// <summary>A member that was alone is admitted by its first peer, and has the offers of the others once it no longer holds writes.</summary>
    private void TellAdmission(Life life)
    {
        var isDecided = life.HasJoined && (life.IsDefunct || (life.IsAdmitted && !life.HoldsWrites));
        var outcome = life.IsAdmitted ? AdmissionOutcome.Admitted : AdmissionOutcome.LeftFirst;

        if (isDecided && outcome != _toldAdmission)
        {
            _toldAdmission = outcome;
            post(messenger => messenger.AdmissionDecided(outcome));
        }
    }

    private void TellOwnFacts()
    {
        var credentials = member.Guard.Credentials;

        if (_told?.Identity != member.Identity || _told.Credentials != credentials)
        {
            var options = member.Options;
            var facts = new OwnFacts(
                member.Identity,
                options.Name,
                credentials,
                options.Config.ProbePeriod,
                options.HasMessages,
                options.Streams,
                member.Networks,
                options.Config.MaxPacketSize
            );
            _told = facts;
            post(messenger => messenger.Update(facts));
        }
    }
}
