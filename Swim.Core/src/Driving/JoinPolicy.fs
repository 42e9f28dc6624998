namespace Swim.Core

open System
open Swim

/// The intervals at which a member contacts its seeds and other members in order to join a cluster.
[<Struct; NoComparison>]
type internal JoinSettings =
    {
        /// The delay before the seeds are contacted for the second time, which doubles with each further
        /// attempt. It must be more than zero.
        RetryMin: TimeSpan
        /// The maximum delay between two attempts to contact the seeds. It must be at least `RetryMin`.
        RetryMax: TimeSpan
        /// The interval at which a member that has joined contacts those seeds that are not active members.
        /// If it is null, seeds are contacted only while the member looks for a cluster.
        Refresh: Nullable<TimeSpan>
        /// The delay between two requests for a `Feed`, a packet that lists some active members. It must be
        /// more than zero.
        FeedPace: TimeSpan
        // R16.4
        /// Whether a member that has reached a seed asks further members for the members that they know. This
        /// is unnecessary with `SwimConfig.Syncs`, because a sync transfers the whole table.
        GathersFeeds: bool
    }

/// The facts about the local member from which `JoinPolicy.decide` chooses the next step of joining.
[<Struct; NoComparison>]
type internal JoinView =
    {
        // R4.1
        /// Whether the local member is alone (Idle), connected to others (Active), or no longer takes part
        /// (Defunct).
        Connection: ConnectionState
        /// The number of other members that the local member knows as active (Alive or Suspect).
        ActiveMembers: int
        /// Whether at least one of the local member's seeds is an active member.
        KnowsSeed: bool
    }

// R8.1
/// The receivers to which a joining member sends its next `Announce`, the packet that asks to join.
type internal JoinAction =
    /// The joining member sends no join request now.
    | Rest = 0uy
    /// The joining member sends a join request (`Announce`) to each seed that is not yet an active member.
    | AskSeeds = 1uy
    /// The joining member sends a join request (`Announce`) to one active member, to learn of more members
    /// from the answer. `JoinDecision.Position` says to which.
    | AskMember = 2uy

/// The result of `JoinPolicy.decide`: whom a joining member contacts now, and when it decides again.
[<Struct; NoComparison>]
type internal JoinDecision =
    {
        /// Whether the joining member now contacts its seeds, one active member, or no member.
        Action: JoinAction
        /// The index of the active member to contact if the action is `AskMember`, from 0 to
        /// `JoinView.ActiveMembers` - 1.
        Position: int
        /// The delay until `JoinPolicy.decide` must be called again. If it is null, no call is due before
        /// `JoinPolicy.reconsider`.
        Wait: Nullable<TimeSpan>
    }

/// The stage that a member has reached in joining a cluster.
type internal JoinPhase =
    /// The member contacts its seeds repeatedly, until one of them is an active member.
    | AskingSeeds = 0uy
    /// The member asks active members for the members that they know, until the answers name no new one.
    | GatheringFeeds = 1uy
    /// The member has finished joining, or is Defunct and cannot join.
    | Resting = 2uy

/// The state of a join, which the caller keeps between two calls of `JoinPolicy.decide`.
[<Struct; NoComparison>]
type internal JoinProgress =
    {
        /// The stage that the member has reached in joining.
        Phase: JoinPhase
        /// Whether the member enters the phase `GatheringFeeds` once a seed is an active member.
        Gathers: bool
        /// The delay after the next attempt to contact the seeds, before random jitter shortens it by up to
        /// half.
        Delay: TimeSpan
        /// The highest number of active members seen while gathering. A higher number shows that an answer
        /// named a new member.
        Known: int
        /// The number of consecutive requests for more members that brought no new one.
        QuietFeeds: int
        /// The state of the random number generator that adds jitter to delays and picks the member to
        /// contact.
        Random: RandomGenerator
    }

// R12.3
/// The algorithm for joining a cluster, as pure functions: whom to contact, when to retry, and when to stop.
/// The host runs it over sockets, and the simulator over its virtual network.
[<RequireQualifiedAccess>]
module internal JoinPolicy =

    /// The number of consecutive requests that bring no new member, after which a joining member stops asking
    /// for more members.
    [<Literal>]
    let QuietFeedsToEnd = 10

    /// Returns the value of `JoinSettings.FeedPace` that suits a configuration: a twentieth of the probe
    /// period, and at least one tick.
    let feedPace (config: SwimConfig) : TimeSpan = max (TimeSpan.FromTicks 1L) (config.ProbePeriod / 20.0)

    let private round (settings: JoinSettings) gathers random : JoinProgress =
        {
            Phase = JoinPhase.AskingSeeds
            Gathers = gathers && settings.GathersFeeds
            Delay = settings.RetryMin
            Known = 0
            QuietFeeds = 0
            Random = random
        }

    /// Returns the initial state of a join. `randomSeed` determines every random choice, including the jitter
    /// that keeps members that start together from contacting their seeds together.
    let start (settings: JoinSettings) (randomSeed: uint64) : JoinProgress =
        round settings true (RandomGenerator.create randomSeed)

    /// Restarts a finished join, and leaves one in progress unchanged. Call it, and then `decide`, when the
    /// member becomes Idle, may take part again, or gets other seeds.
    let reconsider (settings: JoinSettings) (progress: JoinProgress) : JoinProgress =
        if progress.Phase = JoinPhase.Resting then
            round settings true progress.Random
        else
            progress

    /// Between half and all of the wait.
    let private spread (wait: TimeSpan) (random: byref<RandomGenerator>) =
        let half = wait.Ticks / 2L
        TimeSpan.FromTicks(wait.Ticks - int64 (RandomGenerator.next &random % uint64 (half + 1L)))

    let private rest (settings: JoinSettings) (progress: JoinProgress) =
        let decision = { Action = JoinAction.Rest; Position = 0; Wait = settings.Refresh }
        struct (decision, { progress with Phase = JoinPhase.Resting })

    // A member that others joined first continues to ask: else its seeds, starting later, would remain a cluster of
    // their own.
    let private askSeeds (settings: JoinSettings) (view: JoinView) (progress: JoinProgress) =
        let ask wait = { Action = JoinAction.AskSeeds; Position = 0; Wait = wait }

        if view.Connection = ConnectionState.Active && view.KnowsSeed then
            if progress.Gathers then
                struct (ask (Nullable TimeSpan.Zero), { progress with Phase = JoinPhase.GatheringFeeds })
            else
                struct (ask settings.Refresh, { progress with Phase = JoinPhase.Resting })
        else
            let mutable random = progress.Random
            let wait = spread progress.Delay &random
            let next = progress.Delay + min progress.Delay (settings.RetryMax - progress.Delay)
            struct (ask (Nullable wait), { progress with Delay = next; Random = random })

    let private askMember (settings: JoinSettings) (view: JoinView) (progress: JoinProgress) =
        let isNew = view.ActiveMembers > progress.Known
        let quiet = if isNew then 0 else progress.QuietFeeds + 1

        if quiet = QuietFeedsToEnd then
            rest settings progress
        else
            let mutable random = progress.Random
            let position = RandomGenerator.below &random view.ActiveMembers

            struct ({
                        Action = JoinAction.AskMember
                        Position = position
                        Wait = Nullable settings.FeedPace
                    },
                    { progress with
                        Known = max progress.Known view.ActiveMembers
                        QuietFeeds = quiet
                        Random = random
                    })

    /// Returns whom a joining member contacts now, and the new state of the join. Call it when the member
    /// starts, when the `Wait` of the previous decision has elapsed, and after `reconsider`.
    let decide
        (settings: JoinSettings)
        (view: JoinView)
        (progress: JoinProgress)
        : struct (JoinDecision * JoinProgress) =
        match progress.Phase with
        | _ when view.Connection = ConnectionState.Defunct -> rest settings progress
        | JoinPhase.AskingSeeds -> askSeeds settings view progress
        | JoinPhase.GatheringFeeds when view.Connection = ConnectionState.Active ->
            askMember settings view progress
        | JoinPhase.GatheringFeeds -> askSeeds settings view (round settings true progress.Random)
        | _ -> askSeeds settings view (round settings false progress.Random)
