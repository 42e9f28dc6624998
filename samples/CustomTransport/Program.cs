using System.Net;
using CustomTransport;

if (PropertyTest.FindFaults() is [_, ..] faults)
{
    await Console.Error.WriteLineAsync(string.Join('\n', faults));
    return 1;
}

Console.WriteLine("=> the property test has passed");

using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
var anyPort = new IPEndPoint(IPAddress.Loopback, 0);
var folder = Directory.CreateTempSubdirectory();
var savedFile = Path.Combine(folder.FullName, "members");

await using var north = new UdpMember(anyPort, "north");
await using var east = new UdpMember(anyPort, "east");
await using var west = new UdpMember(anyPort, "west");
var seed = north.Identity.Address;
east.Join(seed, saved: []);
west.Join(seed, saved: []);
await UntilAsync("all know each other", () => Know(2, north, east, west));

north.Broadcast(new Setting("colour", 1, "green"));
await UntilAsync("the broadcast has arrived", () =>
    east.Settings["colour"] is "green" && west.Settings["colour"] is "green"
);

SavedMembers.Write(savedFile, west.Members);
await west.DisposeAsync();
await UntilAsync("the crash is detected", () => Know(1, north, east));

north.Leave();
await UntilAsync("the seed has left", () => Know(0, east));

await using var restarted = new UdpMember(west.Identity.Address, "west");
restarted.Join(seed, SavedMembers.Read(savedFile));
await UntilAsync("the restarted member has joined without its seed", () => Know(1, east, restarted));

folder.Delete(recursive: true);
return 0;

static bool Know(int others, params UdpMember[] members) =>
    members.All(member => member.Members.Count == others);

async Task UntilAsync(string what, Func<bool> isSo)
{
    while (!isSo())
    {
        await Task.Delay(20, limit.Token);
    }

    Console.WriteLine($"=> {what}");
}
