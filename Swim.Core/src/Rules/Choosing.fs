namespace Swim.Core

open Swim

/// The choice of the members that get a packet.
[<RequireQualifiedAccess>]
module internal Choosing =

    /// `count` active members, chosen at random, but never `except`. If only Alive ones will do, as many are looked at
    /// as cost the same in any cluster.
    let active (step: StepContext<'Id>) count (except: 'Id voption) onlyAlive : ResizeArray<'Id> =
        let destinations = ResizeArray<'Id>()
        let members = step.State.Members
        let draw = step.Draw

        let except =
            match except with
            | ValueSome excluded -> MemberTable.findActive step.Identities excluded members
            | ValueNone -> -1

        let mutable looks = if onlyAlive then 4 * count + 16 else System.Int32.MaxValue
        draw.Begin(0, members.ActiveCount, count)
        let mutable position = draw.Next(&step.Random)

        while position >= 0 && destinations.Count < count do
            let row = members.Rows[position]

            if position <> except && (not onlyAlive || row.Status = MemberStatus.Alive) then
                destinations.Add row.Identity

            looks <- looks - 1
            position <- if destinations.Count < count && looks > 0 then draw.Next(&step.Random) else -1

        destinations

    /// R14.8: the same, with the contact among them if it is Alive. Where most members are gone, a choice at random would
    /// mostly miss those that are left.
    let withContact
        (step: StepContext<'Id>)
        (count: int)
        (except: 'Id voption)
        (onlyAlive: bool)
        : ResizeArray<'Id> =
        let chosen = active step count except onlyAlive

        match step.State.RollCall.Contact with
        | ValueSome contact ->
            let isContact (other: 'Id) = step.Identities.SameIdentity(contact, other)
            let position = MemberTable.findActive step.Identities contact step.State.Members

            if
                position >= 0
                && step.State.Members[position].Status = MemberStatus.Alive
                && not (ValueOption.exists isContact except || chosen.Exists isContact)
            then
                if chosen.Count = count then
                    chosen.RemoveAt(count - 1)

                chosen.Add contact
        | ValueNone -> ()

        chosen
