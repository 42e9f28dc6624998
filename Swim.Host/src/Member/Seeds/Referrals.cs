namespace Swim.Host;

/// <summary>
/// R16.13: lets a member join through an <i>alias</i>, which is an address that reaches a member without being the member's advertised address. Loopback, a
/// second network card and a service's virtual address are aliases.
/// <para>
/// The core drops a request that names an alias (R9.3). So the receiver answers with a <see cref="Referral"/> and changes no state, and the asker repeats the
/// request at the advertised address. A virtual address reaches any instance, including the asker and other newcomers. So a new member asks its aliases many
/// times in its first seconds. Each request uses a new port or connection, because a load balancer keeps a flow at one instance.
/// </para>
/// </summary>
/// <remarks>The diagram at R16.13 in <c>spec/protocol.md</c> shows the normal course of the exchange.</remarks>
internal sealed class Referrals(HostedMember member) : Feature
{
    private const int FirstRequests = 30;
    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(50);

    // The aliases that get further requests, in turns.
    private readonly Queue<SeedEntry> _toAsk = [];
    private int _requests;

    private SeedStates Seeds => member.Seeds;

    /// <summary>
    /// Handles an Announce that is a request to an alias or the answer to such a request. Returns true if so, and the core must then not get the packet.
    /// </summary>
    public bool TryHandle(in PacketHeader<NodeIdentity> announce, StreamConnection? connection)
    {
        var (sender, named) = (announce.Source, announce.Destination);

        if (named.HasSameAddress(member.Identity))
        {
            return TryAcceptAnswer(Seeds.EntryOf(named.Generation), sender, connection);
        }

        if (sender == member.Identity)
        {
            return TryAcceptAnswer(Seeds.EntryOf(named), sender, connection);
        }

        if (!Referral.IsRequest(announce) || sender.HasSameAddress(member.Identity))
        {
            return false;
        }

        Seeds.EntryOf(named)?.IsShared = true;
        new PathPacket(member, Referral.DestinationFor(announce))
        {
            Kind = MessageKind.Announce,
            HasRecord = false,
            Purpose = connection is null ? null : StreamPurpose.Exchange,
            Connection = connection,
        }.Send();
        return true;
    }

    /// <summary>Reports a seed's Hello (R18.2) as a sign that the seed runs, while this member has met nobody.</summary>
    public void OnHello(NodeIdentity sender)
    {
        if (member.Life.Now.HasMetNobody && Seeds.HasAsked)
        {
            member.Notice(new Finding.SeedAnswered(null, sender));
        }
    }

    public override void Arrived(NodeIdentity source, SwimError refusal)
    {
        if (refusal is SwimError.ForeignCluster or SwimError.UnknownKey or SwimError.NotEncrypted)
        {
            Seeds.NoteRefusal(source, refusal);
        }
    }

    public override void Noticed(Finding finding)
    {
        if (finding is Finding.Notice notice)
        {
            Arrived(notice.Source, notice.Content.Reason);
        }
    }

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind == SwimEventKind.MemberUp)
        {
            Seeds.NoteMemberUp(occurred.Identity);
        }
    }

    public override void Tick()
    {
        while (_toAsk.TryDequeue(out var alias))
        {
            if (NeedsRequest(alias))
            {
                if (++_requests == FirstRequests)
                {
                    Seeds.NoteExplored();
                }

                DueAt = member.Clock.After(RequestInterval);
                Ask(alias.Address, alias.Channel);
                AskAgainSoon(alias);
                return;
            }
        }
    }

    private bool NeedsRequest(SeedEntry alias) =>
        member.Life.Now is not ({ IsDefunct: true } or { HasMetNobody: true, Admission: Admission.Admitted })
        && (!Seeds.IsExplored || alias.MayReachOnlySelf);

    private bool TryAcceptAnswer(SeedEntry? asked, NodeIdentity reached, StreamConnection? connection)
    {
        if (asked is null)
        {
            return false;
        }

        var channel = HostedMember.ChannelOf(connection);
        var isSelf = reached.HasSameAddress(member.Identity);

        if (connection is not null)
        {
            member.Close(connection);
        }

        if (asked.TryAcceptAnswer(reached, isSelf, channel))
        {
            if (!isSelf && member.Snapshot.StandingOf(reached) != Standing.Active)
            {
                AskReached(NodeIdentity.Unknown(reached.EndPoint), channel);
            }

            AskAgainSoon(asked);
            Seeds.NoteAnswer(asked.Address, reached);
        }

        return true;
    }

    private void AskReached(NodeIdentity address, PacketChannel channel)
    {
        Ask(address, PacketChannel.Datagram);

        // R16.8: datagrams may not get through.
        if (channel == PacketChannel.Stream)
        {
            Ask(address, channel);
        }
    }

    private void AskAgainSoon(SeedEntry alias)
    {
        if (NeedsRequest(alias) && !_toAsk.Contains(alias))
        {
            _toAsk.Enqueue(alias);
            DueAt = Math.Min(DueAt, member.Clock.After(RequestInterval));
        }
    }

    /// <summary>
    /// Sends an Announce without a step of the core, because a member that has left also asks its seeds, to find a member that stays (R17.8).
    /// </summary>
    private void Ask(NodeIdentity address, PacketChannel channel) =>
        new PathPacket(member, address)
        {
            Kind = MessageKind.Announce,
            Purpose = channel == PacketChannel.Stream ? StreamPurpose.Announce : null,
        }.Send();
}
