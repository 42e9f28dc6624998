using System.Net;
using Swim;
using Swim.Foca;
using Swim.Host;

// Joins services in Rust that use foca 1.0 or 2.0, and prints who comes and goes until Ctrl+C.
if (args is not [var bind, var seed, .. ([] or ["no-key"]) and var acknowledged])
{
    Console.Error.WriteLine("Type: dotnet run --project samples/FocaPeer -- 127.0.0.1:9011 127.0.0.1:9001");
    Console.Error.WriteLine(
        "foca has no encryption. To listen beyond loopback in a network that you trust, add the argument no-key."
    );
    return 2;
}

using var stop = new CancellationTokenSource();
Console.CancelKeyPress += (_, pressed) =>
{
    pressed.Cancel = true;
    stop.Cancel();
};

await using var node = SwimNode.Start(
    new SwimNodeOptions
    {
        BindEndPoint = IPEndPoint.Parse(bind),
        Seeds = [SeedAddress.Parse(seed)],
        AcknowledgedChecks = acknowledged,
        // The same as in Rust: Config::new_lan(10) and PostcardCodec.
        Config = SwimConfig.FocaLan(10),
        WireProtocol = FocaProtocol.ForNodes(FocaFormat.Postcard, ignoresRefutedDowns: true),
    }
);

try
{
    await foreach (var occurred in node.WatchAsync(stop.Token))
    {
        Console.WriteLine(
            $"{occurred.Event?.ToString() ?? "Started"}; {occurred.Snapshot.Members.Count} others"
        );
    }
}
catch (OperationCanceledException) { }

return 0;
