using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>The bytes of the rate limiters' messages, which spec/rate-limits.md describes. Reading returns null for anything malformed.</summary>
internal static class LimitCodec
{
    /// <summary>The most reports, acquire requests or counts in one message.</summary>
    public const int MaxItems = 1_024;

    private const byte BatchKind = 1;
    private const byte HandoverKind = 2;

    // The flags of an acquire request.
    private const byte WillRepeat = 1;
    private const byte RefillsEvenly = 2;
    private const byte KeepsOrder = 4;
    private const byte HasMore = 8;

    private const int KeyAndRuleSize = 8 + 16 + 1 + 4 + 8 + 4 + 4;
    private const int UsageSize = KeyAndRuleSize + 4 + 8 + 8;
    private const int AcquireSize = KeyAndRuleSize + 4 + 4 + 1;
    private const int AnswerSize = 1 + 4 + 4 + 8;

    public static byte[] Write(PermitBatch batch)
    {
        var writer = new FieldWriter(
            1 + 2 + (batch.Reports.Count * UsageSize) + 2 + (batch.Acquires.Count * AcquireSize)
        );
        writer.WriteNumber(BatchKind);
        writer.WriteList<ushort, PermitUse>(batch.Reports, WriteUsage);
        writer.WriteList<ushort, AcquireRequest>(batch.Acquires, WriteAcquire);
        return writer.ToArray();
    }

    public static byte[] Write(Handover handover)
    {
        var writer = new FieldWriter(5 + 2 + (handover.Counts.Count * UsageSize));
        writer.WriteNumber(HandoverKind);
        writer.WriteNumber((byte)handover.Own);
        writer.WriteNumber((byte)handover.Seen);
        writer.WriteFlag(handover.IsLast);
        writer.WriteFlag(handover.IsUnconfirmed);
        writer.WriteList<ushort, PermitUse>(handover.Counts, WriteUsage);
        return writer.ToArray();
    }

    public static byte[] Write(Answer[] answers)
    {
        var writer = new FieldWriter(2 + (answers.Length * AnswerSize));
        writer.WriteList<ushort, Answer>(answers, WriteAnswer);
        return writer.ToArray();
    }

    public static LimitMessage? Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new FieldReader(bytes);
        LimitMessage? message = reader.ReadNumber<byte>() switch
        {
            BatchKind => new PermitBatch(
                ReadList(ref reader, UsageSize, ReadUsage),
                ReadList(ref reader, AcquireSize, ReadAcquire)
            ),
            HandoverKind => ReadHandover(ref reader),
            _ => null,
        };
        return IsWhole(reader) ? message : null;
    }

    public static Answer[]? ReadAnswers(ReadOnlySpan<byte> bytes)
    {
        var reader = new FieldReader(bytes);
        var answers = ReadList(ref reader, AnswerSize, ReadAnswer);
        return IsWhole(reader) ? answers : null;
    }

    private static bool IsWhole(FieldReader fields) => !fields.HasFailed && fields.Rest.IsEmpty;

    private static void WriteUsage(ref FieldWriter writer, PermitUse usage)
    {
        WriteKeyAndRule(ref writer, usage.Key, usage.Rule);
        writer.WriteNumber(usage.Permits);
        writer.WriteNumber(usage.Age);
        writer.WriteNumber(usage.Holder);
    }

    private static void WriteAcquire(ref FieldWriter writer, AcquireRequest acquire)
    {
        WriteKeyAndRule(ref writer, acquire.Key, acquire.Rule);
        writer.WriteNumber(acquire.Permits);
        writer.WriteNumber(acquire.Prefetch);
        var flags =
            (acquire.WillRepeat ? WillRepeat : 0)
            | (acquire.Rule.RefillsEvenly ? RefillsEvenly : 0)
            | (acquire.KeepsOrder ? KeepsOrder : 0)
            | (acquire.HasMore ? HasMore : 0);
        writer.WriteNumber((byte)flags);
    }

    private static void WriteAnswer(ref FieldWriter writer, Answer answer)
    {
        writer.WriteNumber((byte)answer.Verdict);
        writer.WriteNumber(answer.Prefetch);
        writer.WriteNumber(answer.Remaining);
        writer.WriteNumber(answer.Wait);
    }

    private static void WriteKeyAndRule(ref FieldWriter writer, LimitKey key, LimitRule rule)
    {
        writer.WriteNumber(key.Table);
        writer.WriteNumber(key.Digest);
        writer.WriteNumber((byte)rule.Kind);
        writer.WriteNumber(rule.Limit);
        writer.WriteNumber(rule.Period);
        writer.WriteNumber(rule.Segments);
        writer.WriteNumber(rule.Refill);
    }

    private static T[] ReadList<T>(ref FieldReader reader, int itemSize, ItemReader<T> read) =>
        reader.ReadItems(reader.ReadCount<ushort>(itemSize, MaxItems), read);

    private static Handover ReadHandover(ref FieldReader reader)
    {
        var own = (LimitRole)reader.ReadNumber(most: (byte)LimitRole.Owner);
        var seen = (LimitRole)reader.ReadNumber(most: (byte)LimitRole.Owner);
        var isLast = reader.ReadFlag();
        var isUnconfirmed = reader.ReadFlag();
        reader.Require(own != LimitRole.Unknown);
        return new(own, seen, ReadList(ref reader, UsageSize, ReadUsage))
        {
            IsLast = isLast,
            IsUnconfirmed = isUnconfirmed,
        };
    }

    private static PermitUse ReadUsage(ref FieldReader reader) =>
        new(
            ReadKey(ref reader),
            ReadRule(ref reader),
            ReadPermits(ref reader),
            ReadTicks(ref reader),
            reader.ReadNumber<ulong>()
        );

    private static AcquireRequest ReadAcquire(ref FieldReader reader)
    {
        var key = ReadKey(ref reader);
        var rule = ReadRule(ref reader);
        var permits = ReadPermits(ref reader);
        var prefetch = ReadPermits(ref reader);
        var flags = reader.ReadNumber<byte>();
        reader.Require(permits <= rule.Limit);
        rule = rule with { RefillsEvenly = (flags & RefillsEvenly) != 0 };
        return new AcquireRequest(key, rule, permits, prefetch, (flags & WillRepeat) != 0)
        {
            KeepsOrder = (flags & KeepsOrder) != 0,
            HasMore = (flags & HasMore) != 0,
        };
    }

    private static Answer ReadAnswer(ref FieldReader reader)
    {
        var verdict = (Verdict)reader.ReadNumber<byte>();
        reader.Require(verdict is >= Verdict.Granted and <= Verdict.NotOwner);
        return new(verdict, ReadPermits(ref reader), ReadPermits(ref reader), ReadTicks(ref reader));
    }

    private static int ReadPermits(ref FieldReader reader) =>
        (int)reader.ReadNumber(most: (uint)int.MaxValue);

    private static long ReadTicks(ref FieldReader reader) =>
        (long)reader.ReadNumber(most: (ulong)LimitRule.MaxWindow);

    private static LimitKey ReadKey(ref FieldReader reader) =>
        new(reader.ReadNumber<ulong>(), reader.ReadNumber<UInt128>());

    private static LimitRule ReadRule(ref FieldReader reader)
    {
        var rule = new LimitRule(
            (LimitKind)reader.ReadNumber<byte>(),
            reader.ReadNumber<int>(),
            reader.ReadNumber<long>(),
            reader.ReadNumber<int>(),
            reader.ReadNumber<int>()
        );
        reader.Require(rule.IsValid);
        return rule;
    }
}
