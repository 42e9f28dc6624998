using System.IO.Compression;
using System.IO.Hashing;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Swim.Partitioning;

/// <summary>
/// The report of a member's jobs. It carries only a fingerprint of the list of names and schedules, because that
/// list seldom changes and is the same at all instances of a service. A reader that lacks the list asks for it.
/// </summary>
/// <param name="Fingerprint">The hash of the list.</param>
/// <param name="States">Three bytes for each job of the list, compressed: whether the member holds it, and the numbers of its two hints, from 1.</param>
/// <param name="Hints">The different hints, without the name of the job at their start.</param>
/// <param name="List">The list, compressed; null unless it was asked for.</param>
internal sealed record PackedJobs(
    string Fingerprint,
    [property: JsonPropertyName("marks")] byte[] States,
    string[] Hints,
    byte[]? List
)
{
    private const int StateBytesOfJob = 3;
    private const int MaxHints = 50;
    private const int MaxUnpackedBytes = 32 << 20;

    // The most jobs that a list may have. The limit is well above the jobs that a member can have, so that a later release can allow more.
    private const int MaxListed = 65_536;

    public static JsonNode? ReportOf(JobReport[] jobs) =>
        JsonSerializer.SerializeToNode(Of(jobs, hasList: false), JobJson.Default.PackedJobs);

    public static PackedJobs Of(JobReport[] jobs, bool hasList)
    {
        List<string> hints = [];
        using var states = new MemoryStream();
        using var list = new MemoryStream();
        using var writer = new BinaryWriter(list);

        foreach (var job in jobs.OrderBy(job => job.KeyName, StringComparer.Ordinal))
        {
            writer.Write(job.Name);
            writer.Write(job.KeyName == job.Name ? "" : job.KeyName);
            writer.Write(job.IsLeader);
            writer.Write(job.Schedule ?? "");
            writer.Write(job.TimeZone ?? "");
            states.WriteByte(job.IsHolder ? (byte)1 : (byte)0);
            states.WriteByte(NumberOf(job, job.Waits, "waits: the hints of its members say why.", hints));
            states.WriteByte(NumberOf(job, job.Overdue, "is overdue.", hints));
        }

        var fingerprint = XxHash3.HashToUInt64(list.GetBuffer().AsSpan(0, (int)list.Length));
        return new($"{fingerprint:x16}", Compress(states), [.. hints], hasList ? Compress(list) : null);
    }

    /// <summary>Returns the jobs without their states, or null if the list is missing or damaged.</summary>
    public JobReport[]? ReadList()
    {
        if (List is null || Decompress(List, MaxUnpackedBytes) is not { } bytes)
        {
            return null;
        }

        using var reader = new BinaryReader(new MemoryStream(bytes));
        List<JobReport> jobs = [];

        try
        {
            while (reader.BaseStream.Position < bytes.Length && jobs.Count < MaxListed)
            {
                var name = reader.ReadString();
                jobs.Add(
                    new(
                        name,
                        Text() ?? name,
                        reader.ReadBoolean(),
                        IsHolder: false,
                        Text(),
                        Text(),
                        Waits: null,
                        Overdue: null
                    )
                );
            }

            // A few compressed bytes can stand for millions of jobs, which no member has.
            return reader.BaseStream.Position < bytes.Length ? null : [.. jobs];
        }
        catch (Exception exception) when (exception is IOException or FormatException)
        {
            return null;
        }

        string? Text() => reader.ReadString() is { Length: > 0 } text ? text : null;
    }

    /// <summary>Returns the jobs of the list as the member has them, or null if the states do not fit the list.</summary>
    public IEnumerable<JobReport>? ApplyTo(JobReport[] list)
    {
        var size = list.Length * StateBytesOfJob;
        return Decompress(States, size) is { } states && states.Length == size
            ? list.Select(
                (job, index) => WithState(job, states.AsSpan(index * StateBytesOfJob, StateBytesOfJob))
            )
            : null;

        JobReport WithState(JobReport job, ReadOnlySpan<byte> own) =>
            own is [0, 0, 0]
                ? job
                : job with
                {
                    IsHolder = own[0] != 0,
                    Waits = HintOf(job, own[1]),
                    Overdue = HintOf(job, own[2]),
                };
    }

    private static string SubjectOf(JobReport job) => $"The job {job.Name} ";

    private static byte NumberOf(JobReport job, string? hint, string general, List<string> hints)
    {
        if (hint is null)
        {
            return 0;
        }

        var subject = SubjectOf(job);
        var text = hint.StartsWith(subject, StringComparison.Ordinal) ? hint[subject.Length..] : general;
        text = hints.Count < MaxHints || hints.Contains(text) ? text : general;

        if (!hints.Contains(text))
        {
            hints.Add(text);
        }

        return (byte)(hints.IndexOf(text) + 1);
    }

    private static byte[] Compress(MemoryStream plain)
    {
        using var packed = new MemoryStream();

        using (var deflate = new DeflateStream(packed, CompressionLevel.Optimal))
        {
            plain.WriteTo(deflate);
        }

        return packed.ToArray();
    }

    private static byte[]? Decompress(byte[] packed, int maxBytes)
    {
        using var deflate = new DeflateStream(new MemoryStream(packed), CompressionMode.Decompress);
        using var plain = new MemoryStream();
        var buffer = new byte[16 << 10];

        try
        {
            while (plain.Length <= maxBytes && deflate.Read(buffer) is > 0 and var count)
            {
                plain.Write(buffer, 0, count);
            }

            return plain.Length <= maxBytes ? plain.ToArray() : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private string? HintOf(JobReport job, int number) =>
        number >= 1 && number <= Hints.Length ? SubjectOf(job) + Hints[number - 1] : null;
}
