using Swim.Benchmarks;
using Swim.Benchmarks.Caches;
using Swim.Benchmarks.Messages;
using Swim.Benchmarks.Schedulers;
using Swim.Benchmarks.SignalR;

const string Usage = """
    core [--work NAME] [--members N] [--against DIR] [--instructions] [--json] [--plot FILE.svg]
                                                      every work at every size, in two minutes; beside the build
                                                      of these benchmarks in DIR; on Linux with counts of instructions,
                                                      which take seconds each
    ownership [--json]                                who owns a key, at 10 to 1,000 members
    load [--members N] [--json]                       one member that is told of a million others
    cluster [--nodes N] [--systems NAME,...] [--rounds N] [--seconds N] [--no-streams] [--small] [--json] [--plot FILE.svg]
                                                      300 and 500 encrypted members with tags in one process, beside
                                                      memberlist, in two hours; it needs Linux. They are idle for --seconds.
                                                      With --small, Swim's runtime is told to keep little garbage
    news [--nodes N] [--systems NAME,...] [--kinds NAME,...] [--rounds N] [--samples N] [--json]
                                                      the time until all of 5, 60 and 300 encrypted members know a tag, value,
                                                      event, query, leave, join or crash, beside memberlist, in six minutes; it
                                                      needs Linux. Each round has new members, and --samples of each kind.
                                                      The kind queries is a query among ten a second
    interfaces [--tool FILE] [--json]                 each operation through the node, the host, the dashboard's routes and the
                                                      tool, among 5 members and among 120 with 12,000 keys, in seven minutes
    agent [--nodes N] [--seconds N] [--tool FILE] [--no-dashboard] [--json]
                                                      processor time and memory of `swim agent` in a cluster; Linux only
    jobs --jobs N [--seconds N] [--json]              three members with idle jobs, a row for each 20 s; it counts all
                                                      traffic on the loopback interface
    state [--seconds N] [--json]                      eight members that write twenty small values a second for --seconds,
                                                      beside 0 to 30,000 settled keys: traffic, a join and a stop
    forwarding [--rounds N] [--json]                  requests and WebSockets through another instance, beside YARP alone
    presence [--connections N] [--sockets N] [--json] who is online on three instances: memory, traffic, a rolling restart
                                                      and a kill; it counts all traffic on the loopback interface
    peers [--systems NAME,...] [--members N] [--loss PERCENT] [--json]
                                                      membership beside memberlist, Serf, Akka.Cluster, Orleans and Erlang, in
                                                      twenty minutes; it needs Linux, and names the packages that are missing
    footprint [--app DIR] [--starts N] [--json]       what a web application costs in its first minute and when idle: alone,
                                                      with Redis, with Redis and Hangfire, with membership and with all features.
                                                      With --starts, the cost of its start, down to a quarter of a core. DIR has
                                                      another build of tests/Swim.Footprint, such as a precompiled one, which then
                                                      takes turns with the default build, both with all features
    scale-out [--instances N] [--json]                three instances with a job, or with keyed workers, grow to 18 and to 31
    limits [--members N] [--work one-key|many-keys] [--rounds N] [--limit N] [--json]
                                                      rate limiters on 3 and 8 processes, beside RedisRateLimiting; the limit
                                                      is that of the one hot key
    stores [--rounds N] [--json]                      sessions and short locks in PostgreSQL, beside Redis
    full [BenchmarkDotNet's options]                  every work with BenchmarkDotNet
    """;

Task<int>? run;

try
{
    run = args is [not "full", ..] && args.Contains("--help") ? null : Modes.Start(args);
}
catch (FormatException error)
{
    await Console.Error.WriteLineAsync($"{error.Message} --help lists the options.");
    return 2;
}

if (run is not null)
{
    return await run;
}

await Console.Error.WriteLineAsync(
    $"Type one of these; works are {string.Join(", ", Catalog.Works.Keys)}:\n{Usage}\n{SchedulersOptions.Usage}\n{MessagesOptions.Usage}\n{CachesOptions.Usage}\n{SignalRMode.Usage}"
);
return 2;
