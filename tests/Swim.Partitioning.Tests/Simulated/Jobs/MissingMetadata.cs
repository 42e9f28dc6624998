namespace Swim.Partitioning.Tests.Simulated;

internal static class MissingMetadata
{
    /// <summary>Replaces a member's metadata with bytes that no member can read, so that the others see it as a member whose metadata has not arrived.</summary>
    public static void HideMetadata(this VirtualMachine machine) =>
        machine.Do(() => machine.Member.Instance.SetMetadata(new byte[] { 0 }, machine.Member.Runtime));
}
