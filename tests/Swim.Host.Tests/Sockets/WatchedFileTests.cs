namespace Swim.Host.Tests;

/// <summary>A watched file reports each of its changes once, and no change of another file.</summary>
public sealed class WatchedFileTests : IDisposable
{
    private readonly Folder _folder = new();
    private int _changes;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Each_change_is_reported_once_however_often_the_file_is_looked_at()
    {
        var path = _folder["file"];
        using var watched = new WatchedFile(path, () => Interlocked.Increment(ref _changes));

        // Ends the polling, so that only this test looks.
        watched.Dispose();

        for (var length = 1; length <= 3; length++)
        {
            File.WriteAllText(_folder["draft"], new string('x', length));
            File.Move(_folder["draft"], path, overwrite: true);
            watched.Look();
            watched.Look();

            Assert.Equal(length, _changes);
        }
    }

    // Kubernetes replaces a mounted file in this way.
    [Fact]
    public void A_link_to_another_file_of_the_same_time_and_length_is_a_change()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need a privilege.");

        foreach (var name in new[] { "old", "new" })
        {
            File.WriteAllText(_folder[name], name);
            File.SetLastWriteTimeUtc(_folder[name], Midnight.UtcDateTime);
        }

        File.CreateSymbolicLink(_folder["link"], _folder["old"]);
        var changed = new ManualResetEventSlim();
        using var watched = new WatchedFile(_folder["link"], changed.Set);

        File.CreateSymbolicLink(_folder["draft"], _folder["new"]);
        File.Move(_folder["draft"], _folder["link"], overwrite: true);
        watched.Look();

        Assert.True(changed.Wait(Deadline.Generous, Deadline.Token));
    }
}
