namespace Swim.Host.Tests;

/// <summary>The thread that writes logs and recordings.</summary>
public sealed class OutputTests
{
    [Fact]
    public async Task Output_that_stalls_refuses_what_does_not_fit_and_has_all_its_room_again_afterwards()
    {
        var (output, written) = (new OutputThread("test", capacity: 5), new List<int>());
        for (var round = 0; round < 2; round++)
        {
            var stall = new TaskCompletionSource();
            Assert.True(output.TryPost(stall.Task.Wait, size: 1));
            Array.ForEach([3, 2, 1, 1], size => output.TryPost(() => written.Add(size), size));
            stall.SetResult();
            await output.FlushAsync().Within("all is written");
        }

        Assert.Equal([3, 1, 3, 1], written);
    }
}
