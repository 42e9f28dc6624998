using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR;
using Swim.Caching;
using Swim.Core.Leases;
using Swim.Web.Presence;
using Swim.Web.SignalR;

namespace Swim.Features.Tests;

/// <summary>Valid inputs of the parsers, in which every optional field is set.</summary>
internal static class ValidInputs
{
    public static readonly NodeIdentity Member = new(
        IPEndPoint.Parse("10.0.0.1:7946"),
        1_767_225_600_000_000
    );

    private static readonly LeaseId Lease = JobIdentity.Named("report").LeaseId;

    private static readonly JobRunRecord Run = new(
        new JobRun
        {
            Name = "report",
            ScheduledAt = Midnight,
            HolderNumber = 7,
        },
        Member,
        "web-1",
        Midnight,
        TimeSpan.FromSeconds(1),
        JobOutcome.Failed,
        "IOException: No route"
    );

    public static byte[] Exchange =>
        ExchangeCodec.Write(new Exchange(3, [Lease], [(Lease, RequestOf(Member))]));

    public static byte[] ExchangeReply =>
        ExchangeCodec.Write(new ExchangeReply(true, [Lease], [Reply, null]));

    public static byte[] LeaseList => ExchangeCodec.WriteList([Lease, new(1, 2)]);

    public static byte[] History =>
        JsonSerializer.SerializeToUtf8Bytes(
            new JobState(new("every 00:00:02 UTC", Midnight), [Run, Run]),
            JobJson.Default.JobState
        );

    public static byte[] RunRequest =>
        JsonSerializer.SerializeToUtf8Bytes(
            new RunNowRequest("report", null, Runs: true),
            JobJson.Default.RunNowRequest
        );

    public static byte[] RunReply =>
        JsonSerializer.SerializeToUtf8Bytes(new RunNowReply("busy", Run), JobJson.Default.RunNowReply);

    public static PackedJobs Packed =>
        PackedJobs.Of(
            [
                .. Enumerable
                    .Range(0, 5)
                    .Select(job => new JobReport(
                        $"job {job}",
                        $"job {job}",
                        false,
                        true,
                        "every 5m",
                        "UTC",
                        "It waits.",
                        null
                    )),
            ],
            hasList: true
        );

    public static byte[] CacheBatch
    {
        get
        {
            ReadOnlySpan<Removal> removals =
            [
                Removal.OfKey("key"),
                new(RemovalKind.Tag, "tag", new byte[20]),
                Removal.All,
            ];
            return CacheMessages.WriteNextBatch(ref removals, Midnight);
        }
    }

    public static byte[][] PresenceFrames =>
        Array.ConvertAll<PresenceFrame, byte[]>(
            [
                new SlotBatch(7, [new(3, 2, "room", "ann", "busy", 9), SlotContent.Free(4)]),
                new SlotRequest(128),
                new SlotPage(7, 0, [new(0, 1, "", "bob", null, 0)]),
                new LeaverRequest(new(5, 6)),
                new LeaverPage(new(5, 6), [new("room", "eve", "away", TimeSpan.FromSeconds(3))]),
                new CloseRequest("ann"),
                new CloseReply(2),
            ],
            PresenceCodec.Write
        );

    public static byte[][] HubFrames
    {
        get
        {
            SerializedMessage[] forms = [new("json", new byte[10]), new("messagepack", default)];
            Frame[] frames =
            [
                new Introduction(),
                new KnownInstances([$"{Member}"]),
                new TablePart(1, 0, 2, new ulong[] { 5, 6 }),
                new RouteChange(2, [7], [5]),
                new Confirmation(2),
                new Delivery("Chat", AudienceKind.Group, ["a", "b"], ["c"], forms),
                new GroupChange("Chat", "c", "a", IsAdded: true),
                new ResultRequest("Chat", "c", "s1", forms),
                new ConnectionReply(ConnectionOutcome.Done, "json", new byte[10]),
            ];
            return Array.ConvertAll(frames, HubFrameCodec.Write);
        }
    }

    public static byte[] Query
    {
        get
        {
            var filter = new MemberFilter
            {
                Names = new HashSet<string> { "web-1" },
                Tags = new Dictionary<string, string> { ["role"] = "web" },
            };
            return new QueryFormat("load", TimeSpan.FromSeconds(3), filter, new byte[5]).Encode().ToArray();
        }
    }

    public static byte[] Beliefs =>
        BeliefsFormat
            .Encode(new(Member, 1, true, [new(Member, 3, MemberStatus.Suspect, null)], true, [Member]))
            .ToArray();

    private static Reply<NodeIdentity> Reply => new(true, 7, TimeSpan.TicksPerSecond, true, NewsOf(Member));

    /// <summary>The bytes as UTF-16, without the repairs of a decoder.</summary>
    public static string TextOf(byte[] bytes) => new(MemoryMarshal.Cast<byte, char>(bytes));

    private static Request<NodeIdentity> RequestOf(NodeIdentity member) =>
        new(RequestKind.Claim, 7, 20 * TimeSpan.TicksPerSecond, NewsOf(member), member, 6);

    private static News<NodeIdentity> NewsOf(NodeIdentity member)
    {
        var voters = new LeaseVoters<NodeIdentity>([member], member, 5L);
        var progress = new JobProgress(
            7,
            1,
            $"{new RunMark(Midnight, true)}",
            new(member, Midnight, Midnight, 1, false, true),
            1
        );
        return new(
            new LeaseElectorate<NodeIdentity>(7, 1, voters, voters),
            [Member],
            [Member],
            new(progress),
            isStopping: false
        );
    }
}
