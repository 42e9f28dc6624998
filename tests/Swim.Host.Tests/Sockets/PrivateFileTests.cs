namespace Swim.Host.Tests;

/// <summary>Other users of the machine cannot read what a member writes.</summary>
public sealed class PrivateFileTests
{
    [Fact]
    public async Task Only_the_owner_can_read_a_recording_and_the_members_file()
    {
        if (OperatingSystem.IsWindows())
        {
            Assert.Skip("It needs the modes of Unix.");
            return;
        }

        using var folder = new Folder();
        string[] files = [folder["member.swimrec"], folder["members"]];
        await using var node = SwimNode.Start(
            TestCluster.Options with
            {
                RecordingPath = files[0],
                MembersPath = files[1],
            }
        );
        await Deadline.UntilAsync(() => Array.TrueForAll(files, File.Exists), () => "both files exist");

        foreach (var file in files)
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        }
    }
}
