namespace Swim.FaultSimulation;

/// <summary>Code of an application, such as a job, that each process of a machine begins when its member has started.</summary>
internal interface IVirtualApplication
{
    /// <summary>Returns the part of the application that runs in this process.</summary>
    object StartAt(VirtualMachine machine, VirtualProcess process);
}
