using Swim.Benchmarks.Messages;

namespace Swim.Benchmarks.SignalR;

/// <summary>Compares Swim's SignalR backplane with Microsoft's for Redis. <c>measurements/signalr.md</c> has the method and the figures.</summary>
internal static class SignalRMode
{
    public const string Usage = """
        signalr [--system swim|redis] [--encrypted yes|no] [--work all|group] [--members N] [--bytes N]
                [--seconds N] [--json]                    the SignalR backplane beside that for Redis, with real clients: delays,
                                                          and the rate that is held for N seconds; all rows take five minutes
        """;

    public static Task<int> RunAsync(string[] arguments)
    {
        var defaults = new MessagesOptions
        {
            Mode = "signalr",
            Works = [HubCarrier.All, HubCarrier.Group],
            Members = [3],
            Seconds = 3,
        };
        return MessagesMode.RunAsync(arguments, defaults, Usage, HubCarrier.StartAsync);
    }
}
