namespace Swim.Host.Tests.Support;

/// <summary>
/// A clock that runs up to five times as fast as the real one, for members on real sockets that wait out seconds of the protocol.
/// On a busy machine its steps come later, so it slows down together with the members.
/// </summary>
internal sealed class FastClock : FakeTimeProvider, IDisposable
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(25);

    private readonly PeriodicTimer _steps = new(Step / 5);

    public FastClock()
        : base(DateTimeOffset.UtcNow) => _ = RunAsync();

    public void Dispose() => _steps.Dispose();

    private async Task RunAsync()
    {
        while (await _steps.WaitForNextTickAsync())
        {
            Advance(Step);
        }
    }
}
