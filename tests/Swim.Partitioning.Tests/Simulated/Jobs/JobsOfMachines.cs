namespace Swim.Partitioning.Tests.Simulated;

/// <summary>Gives a job and its file a place in the virtual cluster, which knows no feature.</summary>
internal static class JobsOfMachines
{
    extension(VirtualMachine machine)
    {
        public VirtualJob? Job
        {
            get => (VirtualJob?)machine.Application;
            set => machine.Application = value;
        }

        public RunMark? LastRunFile
        {
            get => (RunMark?)machine.ApplicationFiles.GetValueOrDefault("last run");
            set => machine.ApplicationFiles["last run"] = value;
        }

        public AppliedSchedule? ScheduleInFile
        {
            get => (AppliedSchedule?)machine.ApplicationFiles.GetValueOrDefault("schedule");
            set => machine.ApplicationFiles["schedule"] = value;
        }
    }

    extension(VirtualProcess process)
    {
        public VirtualJob.Worker? Job => (VirtualJob.Worker?)process.Application;
    }
}
