using System.Globalization;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Peers;

if (
    args
    is not [("swim" or "akka" or "orleans" or "empty") and var system, var portText, var seedText, var key]
)
{
    Console.Error.WriteLine("usage: Swim.Peers swim|akka|orleans|empty PORT SEED_PORT SWIM_KEY");
    return 2;
}

var port = int.Parse(portText, CultureInfo.InvariantCulture);
var seedPort = int.Parse(seedText, CultureInfo.InvariantCulture);
var builder = Host.CreateApplicationBuilder();
builder.Logging.ClearProviders();

// The process must not outlive a benchmark that is killed.
new Thread(ExitAtEndOfInput) { IsBackground = true }.Start();

// Each system has a class of its own, so that a process loads the libraries of no other.
await (
    system switch
    {
        "swim" => SwimMember.RunAsync(builder, port, seedPort, key, Print),
#if !NATIVE
        "akka" => AkkaMember.RunAsync(builder, port, seedPort, Print),
        "orleans" => OrleansMember.RunAsync(builder, port, seedPort, Print),
#endif
        _ => builder.Build().RunAsync(),
    }
);
return 0;

// The numbers are the members that this one lists, including itself, and those of them that it does not doubt.
static void Print(int listed, int trusted) => Console.WriteLine($"view {listed} {trusted}");

static void ExitAtEndOfInput()
{
    Console.In.ReadToEnd();
    System.Diagnostics.Process.GetCurrentProcess().Kill();
}
