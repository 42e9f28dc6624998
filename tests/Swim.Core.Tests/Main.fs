module Swim.Core.Tests.Main

open Expecto

let private all =
    testList
        "Swim.Core"
        [
            IdentityRules.tests
            MemberRules.tests
            UpdateRules.tests
            ConnectionRules.tests
            OwnIdentityRules.tests
            OperationRules.tests
            ProbeRules.tests
            SuspicionRules.tests
            SendingRules.tests
            PacketRules.tests
            ReceivingRules.tests
            ErrorRules.tests
            AmendmentRules.tests
            RefutationRules.tests
            AddressClaimRules.tests
            ForgettingRules.tests
            ReadmissionRules.tests
            ConfirmationRules.tests
            LocalHealthRules.tests
            RollCallRules.tests
            PatienceRules.tests
            CrashRules.tests
            RelayRules.tests
            SizingRules.tests
            SyncRules.tests
            CorrectionRules.tests
            SharingRules.tests
            SharingBoundRules.tests
            HandoverRules.tests
            RoomRules.tests
            EventAgeRules.tests
            SyncCostRules.tests
            StrangerRules.tests
            DriverRules.tests
            DriverProperties.tests
            JoinPolicyRules.tests
            RandomGeneratorTests.tests
            VectorTests.tests
            HashIndexTests.tests
            MemberTableTests.tests
            RandomDrawTests.tests
            TombstonesTests.tests
            BacklogTests.tests
            PacketTests.tests
            RecordProperties.tests
            UpdateProperties.tests
            BacklogProperties.tests
            ProbeOrderProperties.tests
            ConfigProperties.tests
            InvariantTests.tests
            RandomTraces.tests
            DeterminismTests.tests
            ModelTests.tests
            AmendmentTranscripts.tests
            CorrespondenceTests.tests
        ]

[<EntryPoint>]
let main arguments =
    if Array.contains AmendmentTranscripts.WriteArgument arguments then
        AmendmentTranscripts.write ()
    else
        runTier arguments all
