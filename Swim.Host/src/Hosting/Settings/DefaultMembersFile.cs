namespace Swim.Host;

/// <summary>R17.12: chooses the members file of a service that has named none.</summary>
internal static class DefaultMembersFile
{
    /// <summary>
    /// Returns a path in systemd's state directory, or else in the user's profile; null if the member needs no file or has no folder. A member without a fixed
    /// port has another address after each start, and a member on loopback sees the closed ports of all its peers.
    /// </summary>
    public static string? PathOf(SwimNodeOptions node)
    {
        if (node is not { IsReachable: true, IsPortOptional: false, BindEndPoint.Port: > 0 and var port })
        {
            return null;
        }

        var folder = Environment.GetEnvironmentVariable("STATE_DIRECTORY") is { Length: > 0 } state
            ? state.Split(Path.PathSeparator)[0]
            : Environment.GetFolderPath(
                Environment.SpecialFolder.LocalApplicationData,
                Environment.SpecialFolderOption.DoNotVerify
            );
        var address = node.BindEndPoint.Address.ToString().Replace(':', '_');
        return Path.IsPathRooted(folder) ? Path.Combine(folder, "swim", $"members-{address}-{port}") : null;
    }
}
