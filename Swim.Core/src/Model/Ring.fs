namespace Swim.Core

open System
open Swim

/// The ring (R15.3): the active members in the order of the places of their addresses. Members with the same table agree on that order.
[<RequireQualifiedAccess>]
module internal Ring =

    /// Returns the first active member that `visit` finds from the place of `identity` on, or else from the place `start` on.
    let private nearest
        (visit: uint32 -> (int -> bool) -> unit)
        (start: uint32)
        (identities: IIdentityOperations<'Id>)
        (identity: 'Id)
        (table: MemberTable<'Id>)
        : 'Id voption =
        let found = ref table.ActiveCount

        let isDown (position: int) : bool =
            found.Value <- position
            position >= table.ActiveCount

        if table.ActiveCount = 0 then
            ValueNone
        else
            visit (HashIndex.place (identities.AddressHash identity)) isDown

            if found.Value >= table.ActiveCount then
                visit start isDown

            ValueSome(table.Rows.IdentityAt found.Value)

    /// Returns the active member that follows `identity` in the ring.
    let successor
        (identities: IIdentityOperations<'Id>)
        (identity: 'Id)
        (table: MemberTable<'Id>)
        : 'Id voption =
        let visit (first: uint32) (continues: int -> bool) : unit =
            HashIndex.visitFrom first (fun _ position -> continues position) table.Index

        nearest visit 0u identities identity table

    /// Returns the active member that precedes `identity` in the ring.
    let predecessor
        (identities: IIdentityOperations<'Id>)
        (identity: 'Id)
        (table: MemberTable<'Id>)
        : 'Id voption =
        let visit (last: uint32) (continues: int -> bool) : unit =
            HashIndex.visitBackFrom last continues table.Index

        nearest visit UInt32.MaxValue identities identity table
