namespace Swim.Host.Tests.Simulated;

/// <summary>Members on a network that passes only a part of the traffic.</summary>
public abstract class PathTest
{
    private protected const string Dropped = "dropped";
    private protected const string Rejected = "rejected";
    private protected const string Forwarded = "forwarded";

    private protected VirtualCluster Cluster { get; } = new() { ChecksSteps = true };

    private protected static void BlockUdp(VirtualMachine machine, string how)
    {
        machine.DropsUdp = how == Dropped;
        machine.RejectsUdp = how == Rejected;
        machine.ForwardsOnlyTcp = how == Forwarded;
    }

    private protected static bool Has(VirtualMachine machine, string key) =>
        machine.Process.Items.Exists(item => item.Key == key && !item.IsNotice);

    private protected static int Frames(StreamPurpose purpose, params VirtualMachine[] machines) =>
        machines.Sum(one => one.Process.Frames.Count(frame => frame == purpose));

    private protected SwimNodeOptions OptionsOf(bool hasKeys) =>
        Defaults with
        {
            Keys = hasKeys ? [Cluster.DrawKey()] : [],
        };

    /// <summary>Stops a member in order, and returns the seconds until its process has ended.</summary>
    private protected double Stop(VirtualMachine machine)
    {
        machine.Process.Stop();
        Cluster.Within(10, () => !machine.IsRunning);
        return machine.Process.EndedAt!.Value - machine.Process.StoppingSince!.Value;
    }
}
