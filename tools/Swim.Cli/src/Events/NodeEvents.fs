namespace Swim.Cli

open System.Collections.Generic
open System.Collections.Immutable
open System.Threading.Tasks
open Swim
open Swim.Host

/// An event of a node, and what the node knew right after it.
type NodeEvent =
    {
        Kind: SwimEventKind
        Identity: NodeIdentity
        /// The identity that the record had before the event, if that was another.
        Previous: NodeIdentity option
        /// None for a difference that was found after events were lost.
        Cause: ChangeCause option
        /// The active members right after this event. A snapshot may be ahead of the event, because one packet can cause many events.
        Active: ImmutableHashSet<NodeIdentity>
        Connection: ConnectionState
    }

/// Follows the events of a node. A reader that missed some is brought up to date: the members that it knows are
/// compared with the snapshot, and the difference becomes events.
[<RequireQualifiedAccess>]
module NodeEvents =

    /// The active members before the first event.
    let noMembers: ImmutableHashSet<NodeIdentity> = ImmutableHashSet.Empty

    let private activeIn (snapshot: SwimSnapshot<NodeIdentity>) : ImmutableHashSet<NodeIdentity> =
        snapshot.Members |> Seq.map (fun record -> record.Identity) |> noMembers.Union

    let private differences
        (active: ImmutableHashSet<NodeIdentity>)
        (now: ImmutableHashSet<NodeIdentity>)
        (snapshot: SwimSnapshot<NodeIdentity>)
        : NodeEvent list =
        let difference kind identity active =
            {
                Kind = kind
                Identity = identity
                Previous = None
                Cause = None
                Active = active
                Connection = snapshot.ConnectionState
            }

        let remaining = active.Intersect now

        [
            for lost in active.Except now do
                difference SwimEventKind.MemberDown lost remaining
            for added in now.Except active do
                difference SwimEventKind.MemberUp added now

            // The node itself gained its first peer, or lost its last peer, while events were missed.
            if active.IsEmpty && not now.IsEmpty then
                difference SwimEventKind.Active snapshot.Identity now
            elif now.IsEmpty && not active.IsEmpty then
                difference SwimEventKind.Idle snapshot.Identity now
        ]

    let private previous (event: SwimEvent<NodeIdentity>) =
        if event.HasBefore && not (event.Before.Identity.Equals event.Identity) then
            Some event.Before.Identity
        else
            None

    let private activeAfter (active: ImmutableHashSet<NodeIdentity>) (event: SwimEvent<NodeIdentity>) =
        let others = if event.HasBefore then active.Remove event.Before.Identity else active

        if event.HasAfter && event.After.IsActive then
            others.Add event.After.Identity
        else
            others

    /// What a reader was told so far.
    type Reader =
        private
            {
                Members: ImmutableHashSet<NodeIdentity>
                /// The differences of the last snapshot, by identity, for which no event has arrived yet.
                Anticipated: ImmutableDictionary<NodeIdentity, SwimEventKind>
            }

    /// A reader before the first event.
    let newReader: Reader = { Members = noMembers; Anticipated = ImmutableDictionary.Empty }

    let private resynchronize
        (reader: Reader)
        (snapshot: SwimSnapshot<NodeIdentity>)
        : NodeEvent list * Reader =
        let members = activeIn snapshot
        let events = differences reader.Members members snapshot
        let kinds = events |> List.map (fun event -> KeyValuePair(event.Identity, event.Kind))

        events, { Members = members; Anticipated = ImmutableDictionary.Empty.SetItems kinds }

    /// Whether the event says that a member is up or down, or changes the connection of the node itself.
    let private isTransition (event: SwimEvent<NodeIdentity>) : bool =
        match event.Kind with
        | SwimEventKind.MemberUp
        | SwimEventKind.MemberDown
        | SwimEventKind.Active
        | SwimEventKind.Idle
        | SwimEventKind.Defunct -> true
        | _ -> false

    /// Applies one event to a reader. A snapshot may already reflect the events that follow it. An event that repeats one of the snapshot's differences is
    /// dropped, because the reader would otherwise be told twice that a member is up.
    let private advance
        (reader: Reader)
        (event: SwimEvent<NodeIdentity>)
        (connection: ConnectionState)
        : NodeEvent list * Reader =
        let members = if event.IsAboutMember then activeAfter reader.Members event else reader.Members

        let anticipated =
            if isTransition event then
                reader.Anticipated.Remove event.Identity
            else
                reader.Anticipated

        let told =
            {
                Kind = event.Kind
                Identity = event.Identity
                Previous = previous event
                Cause = Some event.Cause
                Active = members
                Connection = connection
            }

        let isRepeat = reader.Anticipated.Contains(KeyValuePair(event.Identity, event.Kind))
        (if isRepeat then [] else [ told ]), { Members = members; Anticipated = anticipated }

    /// The events that `watched` means for a reader, and that reader after them.
    let ofWatched (reader: Reader) (watched: WatchedEvent) : NodeEvent list * Reader =
        if watched.IsResynchronize then
            resynchronize reader watched.Snapshot
        else
            advance reader watched.Event.Value watched.Snapshot.ConnectionState

    /// Calls `handle` with each event, one at a time, until the node is disposed. No event after this call is
    /// missed.
    let follow (node: SwimNode) (handle: NodeEvent -> unit) : Task =
        let events = node.WatchAsync()

        Task.Run<unit>(fun () ->
            task {
                use items = events.GetAsyncEnumerator()
                let mutable reader = newReader

                while! items.MoveNextAsync() do
                    let told, next = ofWatched reader items.Current
                    reader <- next
                    List.iter handle told
            })
