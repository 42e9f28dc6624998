namespace Swim.Core

/// What each check of `Checks.all` demands, in one sentence for the reader of a failure. The sentences are no field of
/// `Invariant`, because released programs construct that record.
[<RequireQualifiedAccess>]
module internal CheckSentences =

    let private ofTable () : (string * string) list =
        [
            "NoPeerIsOurselves", "A member has no record of its own identity."
            "NoRecordAtOurAddress", "No other identity is active at a member's own address."
            "OneRecordPerAddress", "The table has at most one record for each address."
            "ActiveCountIsTrue",
            "The table's count of active members matches its records, and the active records come first."
            "EventsMatchTable",
            "MemberUp and MemberDown alternate for each address, and leave exactly the active members up."
            "ConnectionAgreesWithTable",
            "A member that takes part is Active if it knows an active member, and otherwise Idle."
            "RecordsMoveForward",
            "Only a newer record or a newer identity replaces a record, and only a Down record is forgotten."
            "OurIncarnationOnlyGrows", "A member never lowers its incarnation while it keeps its identity."
            "IncarnationsWereReceived",
            "No record has a higher incarnation than the member has received for that identity."
            "DownHasNoIncarnation", "Where Down is final, each Down record has incarnation 0."
            "HighestIsOfTheDeparted",
            "Where a Down can be refuted, only a member that has left has the highest incarnation."
            "RenewalsAreBounded",
            "A member renews its identity only a limited number of times until a timer resets the count."
            "RemindersAreBounded",
            "A member tells its new identity to a limited number of senders until a timer resets the list."
            "StrangersAreBounded",
            "The table stays within MaxMembers, and unverified senders add only a limited number of members."
            "HealthIsBounded",
            "Local health stays within its limits, and each ping on behalf of another member has a timer."
            "NacksCountOnce", "Only the Nack of a probe's helper counts, and each helper counts once."
            "AccusersAreIndependent",
            "A suspicion counts each accuser once, never the suspect, and no more accusers than it needs."
            "RollCallsAreBounded",
            "Only an Active member that runs on time holds a roll call, and its counters stay within their limits."
            "QuestionsHaveATimer",
            "The timer that asks Down members is pending exactly when the state says so."
            "DigestIsTheSum", "The table's digest is the sum of its records in each range."
            "SyncsHaveATimer", "A member that waits for news or for the answer to a sync has a timer."
            "ItemsAreInOrder",
            "Shared items are unique, fit their limits and match their digest, and each event has a timer."
            "EverySuspectHasATimer", "Each Suspect record has a timer that ends the suspicion."
            "EveryDownHasATimer", "Each Down record has a timer that removes it."
            "TombstonesAreBounded",
            "Tombstones are limited in number and age, and no address has both a tombstone and a record."
        ]

    let private ofPackets () : (string * string) list =
        [
            "TransmissionsAreBounded",
            "Each packet that carries a queued update spends one of its limited transmissions."
            "OneUpdatePerAddress", "The backlog has at most one update for each address."
            "PacketsFit", "No packet exceeds the size limit of its channel."
            "ProbesAreOfPeers", "A member pings only other members that are active."
            "OneProbeAtATime",
            "An Active member runs exactly one probe cycle, and any other member runs none."
            "AnnouncingToDownHasATimer",
            "The timer that announces to Down members is pending exactly when the state says so."
            "SpentTokensDoNothing",
            "An outdated timer changes nothing and sends nothing, although a suspicion may restart its timer."
            "OwnDownIsNotSpread", "A member that takes part never gossips that it is Down itself."
            "DepartedIsSilent", "A member that has left sends nothing but its own Down."
            "TurnUndeadOnlyToDown",
            "A member sends a TurnUndead only to a member that is not active in its table."
            "HeadersAreCurrent",
            "Each packet carries the identity and incarnation that its sender has at that moment."
            "MessagesCarryWhatTheyMay",
            "Each packet carries only the records and broadcasts that its kind of message allows."
            "UpdatesHaveASource",
            "Each update in a packet was queued, is in the table, or was received or made in this step."
            "RejoiningRenews",
            "A member that rejoins takes a new identity that wins over its former identity."
            "NoPacketGoesToOurAddress",
            "A member sends no packet to its own address unless the caller asks for that."
            "MessagesAreAnswered",
            "A member answers or forwards each probe message, and answers each Announce with a Feed."
            "SuspectsAreTold",
            "A ping to a Suspect member carries the suspicion, so that the member can refute it."
            "LeavingIsDisseminated",
            "A member that leaves gossips its departure if it knows an active member."
            "DownSendersAreTold",
            "A Down sender gets a TurnUndead, but its own TurnUndead is answered only by a member that has just refuted or renewed."
            "TheForgottenAreAsked",
            "A forgotten sender that may have reused its identity gets an Announce, unless it says that it is Down."
        ]

    let private ofReceiving () : (string * string) list =
        [
            "EventsTellEveryChange",
            "Each change of a record raises exactly one event, and each event about a record is such a change."
            "UpdatesAreApplied",
            "After a member has applied an update, its record is at least as new as that update."
            "SuspicionsAreRefuted",
            "A member that learns that it is suspected raises its incarnation above the suspicion, or gives up its identity."
            "DownIsObeyed", "A member that learns that it is Down refutes that, or gives up its identity."
            "TurnUndeadIsObeyed",
            "A member that gets a TurnUndead refutes it or gives up its identity, even if the sender is Down."
            "ClaimsAreAnswered",
            "A member that learns of a newer identity at its address renews its identity above that identity."
            "OldNamesAreCorrected",
            "A sender that uses a member's former identity is told the current identity once."
            "PacketsForOthersAreIgnored",
            "A packet for another identity changes no record, and gets no answer but a reminder of the current identity."
            "UpdatesOfDownAreIgnored", "A packet from a Down member changes no record and queues no update."
            "TombstonesKeepTheForgottenOut", "A stale packet or update does not readmit a forgotten member."
            "AcksTellTheDigest", "Only an Ack carries the digest of the table, and that digest is current."
            "SyncsTellWhatIsKnown",
            "A sync sends only records that follow from the sender's table and tombstones."
            "ItemsAreToldOnce",
            "A shared event is delivered once, and a state or metadata only if it is newer than the known version."
            "NoEventPrecedesTheMember",
            "A member delivers no shared event that was published before it started."
            "TheProvenStay",
            "In a full table, a new member displaces only a member that is Down or has never answered a probe."
            "AnswersAreShort",
            "An unverified sender gets no more bytes than it has sent, except for the header of one answer."
        ]

    let private ofTimers () : (string * string) list =
        [
            "EachPeriodProbes",
            "Each probe period pings one member under a new number, and schedules the timers of that probe."
            "HelpersAreAsked",
            "An unanswered probe goes to IndirectProbes helpers, or to all helpers if there are fewer."
            "OnlyAnswersAnswer", "A probe succeeds only by its target's Ack, which a helper may forward."
            "AnswersCount", "A probe succeeds when its target's Ack arrives, directly or through a helper."
            "TimersAccuseWithReason",
            "A timer suspects a member only after a failed probe, and declares it Down only after a suspicion or a roll call."
            "FailedProbesAccuse", "The target of a failed probe becomes Suspect."
            "SuspicionsExpire", "A member whose suspicion has expired is declared Down."
            "TheForgottenLeaveTombstones",
            "A forgotten member leaves a tombstone, unless only this member considered it Down."
            "TheDownAreForgotten", "A Down record is removed after RemoveDownAfter."
            "PeriodicTimersContinue", "A periodic timer is scheduled again while its period is configured."
            "PeriodicTimersBegin",
            "A member that becomes Active schedules each configured periodic timer once."
        ]

    let private ofHealth () : (string * string) list =
        [
            "ConfirmationsHaveACause",
            "A suspicion gains at most one accuser for each record that the step brings."
            "UnconfirmedDownsStayHere",
            "A member does not gossip a Down that other members could have confirmed but did not."
            "TheCutOffConfirmNothing",
            "A member with poor local health counts no confirmation of a suspicion."
            "ProbesChangeHealth",
            "An answered probe improves local health, and a failed probe worsens it for each silent helper."
            "HealthStretchesPeriods",
            "The probe period grows with the score of local health, except in the later rounds of a roll call."
            "LinksAreJudgedByProbes",
            "A link is impaired after three probes in a row that only helpers answered, until a direct answer arrives."
            "AnswersEndHelp", "A helper forgets a request once the target has answered."
            "NacksAreDue", "A helper sends a Nack only for a requested ping that was not answered in time."
            "HealthIsTold",
            "Only an Ack or a Nack carries local health, and it carries the sender's current score."
            "TheImpairedJudgeNoOther",
            "A member whose host runs late neither suspects a member nor declares it Down by its own timers."
            "OnlySilenceCounts",
            "Only a probe that neither the target nor a helper has answered adds a round to a roll call."
            "TheLoneTellNoOther",
            "A member that finds itself alone keeps the resulting Down records out of its gossip and its digest."
            "TheWitnessIsAsked",
            "If a member's contact can help with a probe, that contact is among the helpers."
            "LateHelpersCount",
            "A packet from a helper whose silence was excused ends the excuse, and worsens local health."
            "DownsStayOnTheirSide",
            "Around a partition, a member with syncs gossips a Down only if that member has left or its port is closed."
            "OnlyAnswersEndRollCalls",
            "Only an answer ends a roll call, and any other packet restarts it at most once."
            "TheLoneHaveWaited",
            "A roll call declares members Down only after the rounds that the size of the cluster requires."
            "OnlyHelpersConfirmSilence",
            "A suspect counts as unreachable exactly when a probe has failed both directly and for a helper, or its watcher asks for a check."
            "ClosedPortsEndSuspicions",
            "A closed port makes an unreachable suspect Down and queues that update, and otherwise changes nothing."
            "WatchersAskHelpers",
            "The closed ports of a watched member make it Suspect and are put to helpers, or make it Down if no third member is active."
            "RelaysKeepTransmissions",
            "News that is passed on at once goes to each receiver once, and to no more than half of its budget or two members."
        ]

    /// The name of each check with its sentence.
    let all () : (string * string) list =
        ofTable () @ ofPackets () @ ofReceiving () @ ofTimers () @ ofHealth ()
