namespace Swim.Core

open System
open Swim

/// Checks of digests and of the sync of what differs (R16).
[<RequireQualifiedAccess>]
module internal SyncChecks =

    let private digestOfMetadata identities (metadata: SharedItem<'Id> voption) : uint64 =
        match metadata with
        | ValueSome item -> ItemTable.digestOf identities item
        | ValueNone -> 0UL

    /// R16.1: the digest that was changed by each step is the sum of what is in the table now, range by range.
    let digestIsTheSum (seen: Observation<'Id>) =
        let members = seen.After.Members
        let identities = seen.Rules.Identities

        obj.ReferenceEquals(members, seen.Before.Members)
        || (let sums = Array.zeroCreate Digest.Ranges

            for position in 0 .. members.Count - 1 do
                let row = members.Rows[position]

                if position < members.ActiveCount || row.Remarks.IsOurViewAlone then
                    let range = int (HashIndex.place (identities.AddressHash row.Identity) >>> 24)
                    let record = Digest.ofRecord (identities.Fingerprint row.Identity) row.Incarnation
                    let said = digestOfMetadata identities row.Metadata
                    sums[range] <- sums[range] + record + said

            members.Digest.Total = Array.reduce (+) sums
            && (Digest.sums Digest.Ranges members.Digest).AsSpan().SequenceEqual(ReadOnlySpan sums))

    /// R16.2: a member that waits for news or for an answer has a timer.
    let syncsHaveATimer (seen: Observation<'Id>) =
        let sync = seen.After.Sync

        if sync.Phase = SyncPhase.Resting then
            sync.Peer.IsNone
        else
            seen.History.HasSyncTimer sync.Sequence

    /// R16.2: an Ack carries the digest of what we know, ourselves included, unless it carries nothing; nothing else does.
    let acksTellTheDigest (seen: Observation<'Id>) =
        let identities = seen.Rules.Identities

        let digestOf (state: State<'Id>) =
            let ours = Digest.ofRecord (identities.Fingerprint state.Identity) state.Incarnation
            let said = digestOfMetadata identities state.Shared.Metadata
            max 1UL (state.Members.Digest.Total + state.Shared.Items.Digest.Total + ours + said)

        Observation.forAllPackets seen (fun packet ->
            if packet.Header.Kind = MessageKind.Ack && seen.Rules.Config.Syncs then
                packet.Digest = digestOf seen.After
                || seen.Before.PendingReply.IsSome
                || StrangerChecks.isBareAnswer seen packet
            else
                packet.Digest = 0UL)

    /// R16.3: a sync tells what we know: of a member that is Down in our view alone that it is active, and of a
    /// forgotten one that it is Down. R14.9: around a partition it tells a Down as a suspicion. R12.15: of a member that
    /// may have reused its identity it tells only what that member can refute.
    let syncsTellWhatIsKnown (seen: Observation<'Id>) =
        let members = seen.After.Members

        let asTold (known: MemberRecord<'Id>) =
            if seen.After.RollCall.DoubtsDowns && not (known.IsActive || known.HasLeft) then
                MemberRecord.accused known.Identity known.Incarnation seen.After.Identity
            else
                known

        let isKnown (record: MemberRecord<'Id>) =
            let position = MemberTable.find seen.Rules.Identities record.Identity members

            let mayBeReused =
                Tombstones.tryFind seen.Rules.Identities record.Identity seen.After.Tombstones
                |> ValueOption.exists (fun stone -> ReceiveChecks.mayBeReused seen seen.After stone.Identity)

            if mayBeReused then
                record.Status = MemberStatus.Suspect
                || not (record.IsActive || record.HasLeft || Observation.downIsFinal seen)
            elif position < 0 then
                record = asTold (MemberRecord.down record.Identity record.Incarnation)
                && (Tombstones.tryFind seen.Rules.Identities record.Identity seen.After.Tombstones).IsSome
            elif members.Rows[position].Remarks.IsOurViewAlone then
                record.IsActive && record.Incarnation = members[position].Incarnation
            else
                asTold members[position] = record

        Observation.forAllPackets seen (fun packet ->
            not (Message.isSync packet.Header.Kind)
            || Observation.forAll 0 packet.Updates.Count (fun index -> isKnown packet.Updates[index]))
