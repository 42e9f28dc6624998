using System.Net;
using System.Reflection;
using System.Text;
using System.Text.Json;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Released.Mixed;

/// <summary>
/// A member that is driven by lines on stdin, and prints lines of JSON: one with <c>reply</c> for each line that it read, and one for
/// each event that it is told of and each member that goes Down.
/// </summary>
internal sealed class DrivenMember(SwimNode node) : IAsyncDisposable
{
    // Suspicions come soon. But only a member that is silent for longer than a busy machine makes it is Down.
    private static readonly SwimConfig Config = SwimConfig.Local() with
    {
        SuspectToDownAfter = TimeSpan.FromSeconds(5),
    };

    private static readonly string Release = typeof(SwimNode)
        .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
        .InformationalVersion.Split('+')[0];

    private readonly Dictionary<string, string> _tags = [];

    private readonly Dictionary<string, ClusterOwnership> _ownerships = Enum.GetValues<OwnershipStrategy>()
        .ToDictionary(
            strategy => $"{strategy}",
            strategy => ClusterOwnership.Start(node, new() { Strategy = strategy })
        );

    /// <param name="arguments">
    /// The address at which others reach it, its name, the file with its keys, and the addresses of seeds.
    /// </param>
    public static async Task<int> RunAsync(string[] arguments)
    {
        using var keys = new FileKeyProvider(arguments[2]);
        var options = new SwimNodeOptions
        {
            BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            AdvertiseEndPoint = IPEndPoint.Parse(arguments[0]),
            Name = arguments[1],
            KeyProvider = keys,
            Signing = SwimSigning.Required,
            Seeds = [.. arguments[3..].Select(SeedAddress.Parse)],
            Config = Config,
            JoinRetryMin = TimeSpan.FromMilliseconds(100),
            JoinRetryMax = TimeSpan.FromSeconds(1),
            QueryHandlers = new Dictionary<string, QueryHandler>
            {
                ["name"] = (_, _) => new(Bytes(arguments[1])),
            },
        };
        await using var member = new DrivenMember(SwimNode.Start(options));
        await member.RunAsync();
        return 0;
    }

    public ValueTask DisposeAsync() => node.DisposeAsync();

    private async Task RunAsync()
    {
        var hearing = HearAsync(node.SubscribeAsync());
        var watching = WatchAsync();
        Print(new { reply = node.LocalEndPoint.ToString() });

        while (await Console.In.ReadLineAsync() is { } line)
        {
            Print(new { reply = await AnswerAsync(line.Split(' ')) });
        }

        await node.DisposeAsync();
        await Task.WhenAll(hearing, watching);
    }

    private async Task<object?> AnswerAsync(string[] words)
    {
        switch (words)
        {
            case ["publish", var name]:
                await node.PublishAsync(name);
                return null;
            case ["set", var key, var value]:
                await node.SetStateAsync(key, Bytes(value));
                return null;
            case ["tag", var key, var value]:
                _tags[key] = value;
                await node.UpdateTagsAsync(_tags);
                return null;
            case ["query", var name]:
                return await QueryAsync(name);
            case ["beliefs"]:
                return await BeliefsAsync();
            case ["owners", var strategy]:
                return await OwnersAsync(_ownerships[strategy]);
            case ["rotate"]:
                return await node.Keys.RotateAsync();
            case ["leave"]:
                await node.LeaveAsync();
                return Look();
            case ["look"]:
                return Look();
            default:
                throw new ArgumentException(
                    $"There is no command '{string.Join(' ', words)}'.",
                    nameof(words)
                );
        }
    }

    /// <summary>Who answered, by the address, and what.</summary>
    private async Task<Dictionary<string, string>> QueryAsync(string name)
    {
        var answers = new Dictionary<string, string>();

        await foreach (var answer in node.QueryAsync(name, timeout: TimeSpan.FromSeconds(1)))
        {
            answers.Add(answer.Member.ToString(), Text(answer.Payload));
        }

        return answers;
    }

    /// <summary>The names of the members that answer that they hold this one Alive, and its own, by their identities.</summary>
    private async Task<Dictionary<string, string?>> BeliefsAsync()
    {
        var others = node.Snapshot.Members.Select(member => member.Identity).ToArray();

        return await node.AskBeliefsAsync(others, TimeSpan.FromSeconds(1))
            .Where(beliefs =>
                beliefs.Records.Any(record =>
                    record.Identity == node.Identity && record.Status == MemberStatus.Alive
                )
            )
            .Select(beliefs => beliefs.Observer)
            .Append(node.Identity)
            .ToDictionaryAsync(member => member.ToString(), member => node.GetMetadata(member).Name);
    }

    /// <summary>Waits until all members own keys. Returns the fingerprint of the map, and the first two owners of some keys.</summary>
    private async Task<string> OwnersAsync(ClusterOwnership ownership)
    {
        var map = (await ownership.WatchAsync().FirstAsync(change => OwnAll(change.After))).After;
        var owners = Enumerable.Range(1, 50).SelectMany(number => map.OwnersOf($"key {number}", 2));
        return $"{map.Fingerprint:x} {string.Join(' ', owners.Select(owner => node.GetMetadata(owner).Name))}";

        bool OwnAll(OwnershipMap map) =>
            map
                .Members.ToHashSet()
                .SetEquals(node.Members.Select(member => member.Identity).Append(node.Identity));
    }

    /// <summary>What this member knows, for the class <c>View</c> of the tests.</summary>
    private object Look()
    {
        var snapshot = node.Snapshot;
        var members = snapshot.Members.Select(member => member.Identity).Append(snapshot.Identity).ToArray();

        return new
        {
            identity = snapshot.Identity.ToString(),
            release = Release,
            members = members.ToDictionary(
                member => member.ToString(),
                member =>
                {
                    var metadata = snapshot.GetMetadata(member);
                    return string.Join(
                        ' ',
                        metadata.Tags.Select(tag => $"{tag.Key}={tag.Value}").Order().Prepend(metadata.Name)
                    );
                }
            ),
            states = snapshot
                .States.Where(state => !state.Key.StartsWith("swim:", StringComparison.Ordinal))
                .ToDictionary(state => state.Key, state => Text(state.Content)),
            keys = node.Keys.Uses.Select(use => use.Id),
            refused = node.Statistics.PacketsRefused.ToDictionary(
                refused => refused.Key.ToString(),
                refused => refused.Value
            ),
            probesAnswered = node.Statistics.ProbesAnswered,
        };
    }

    private static async Task HearAsync(IAsyncEnumerable<ClusterEvent> events)
    {
        await foreach (var heard in events)
        {
            Print(new { heard = heard.Name });
        }
    }

    private async Task WatchAsync()
    {
        await foreach (var watched in node.WatchAsync())
        {
            if (watched.Event is { Kind: SwimEventKind.MemberDown } down)
            {
                Print(new { down = down.Identity.ToString(), cause = down.Cause.ToString() });
            }
        }
    }

    // Console.Out writes each line as a whole, whichever thread it comes from.
    private static void Print(object line) => Console.WriteLine(JsonSerializer.Serialize(line));

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);
}
