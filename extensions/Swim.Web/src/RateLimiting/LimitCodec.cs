using System.Numerics;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>The bytes of the rate limiters' messages, which spec/rate-limits.md describes. Reading returns null for anything malformed.</summary>
internal static class LimitCodec
{
    /// <summary>The most reports, takes or counts in one message.</summary>
    public const int MaxItems = 1_024;

    private const byte BatchKind = 1;
    private const byte HandoverKind = 2;

    // These are the flags of a take. The first release reads any flag as the first, which only makes it keep a place for the instance.
    private const byte WillRepeat = 1;
    private const byte RefillsEvenly = 2;

    private const int KeyAndRuleSize = 8 + 16 + 1 + 4 + 8 + 4 + 4;
    private const int UsageSize = KeyAndRuleSize + 4 + 8 + 8;
    private const int TakeSize = KeyAndRuleSize + 4 + 4 + 1;
    private const int AnswerSize = 1 + 4 + 4 + 8;

    private delegate T? ItemReader<T>(ref ContentReader fields)
        where T : struct;

    public static byte[] Write(PermitBatch batch)
    {
        var bytes = new byte[1 + 2 + (batch.Reports.Count * UsageSize) + 2 + (batch.Takes.Count * TakeSize)];
        var fields = new Output(bytes);
        fields.Put(BatchKind);
        Put(ref fields, batch.Reports);
        fields.Put((ushort)batch.Takes.Count);

        foreach (var take in batch.Takes)
        {
            Put(ref fields, take.Key, take.Rule);
            fields.Put(take.Permits);
            fields.Put(take.Lot);
            fields.Put(
                (byte)((take.WillRepeat ? WillRepeat : 0) | (take.Rule.RefillsEvenly ? RefillsEvenly : 0))
            );
        }

        return bytes;
    }

    public static byte[] Write(Handover handover)
    {
        var bytes = new byte[5 + 2 + (handover.Counts.Count * UsageSize)];
        var fields = new Output(bytes);
        fields.Put(HandoverKind);
        fields.Put((byte)handover.Own);
        fields.Put((byte)handover.Seen);
        fields.Put(Convert.ToByte(handover.IsLast));
        fields.Put(Convert.ToByte(handover.IsUnconfirmed));
        Put(ref fields, handover.Counts);
        return bytes;
    }

    public static byte[] Write(Answer[] answers)
    {
        var bytes = new byte[2 + (answers.Length * AnswerSize)];
        var fields = new Output(bytes);
        fields.Put((ushort)answers.Length);

        foreach (var answer in answers)
        {
            fields.Put((byte)answer.Verdict);
            fields.Put(answer.Lot);
            fields.Put(answer.Remaining);
            fields.Put(answer.Wait);
        }

        return bytes;
    }

    public static LimitMessage? Read(ReadOnlySpan<byte> bytes)
    {
        var fields = new ContentReader(bytes);
        LimitMessage? message = fields.ReadNumber<byte>() switch
        {
            BatchKind => ReadBatch(ref fields),
            HandoverKind => ReadHandover(ref fields),
            _ => null,
        };
        return IsWhole(fields) ? message : null;
    }

    public static Answer[]? ReadAnswers(ReadOnlySpan<byte> bytes)
    {
        var fields = new ContentReader(bytes);
        var answers = ReadItems<Answer>(ref fields, AnswerSize, ReadAnswer);
        return IsWhole(fields) ? answers : null;
    }

    private static bool IsWhole(ContentReader fields) => !fields.HasFailed && fields.Rest.IsEmpty;

    private static void Put(ref Output fields, IReadOnlyList<PermitUse> usages)
    {
        fields.Put((ushort)usages.Count);

        foreach (var usage in usages)
        {
            Put(ref fields, usage.Key, usage.Rule);
            fields.Put(usage.Permits);
            fields.Put(usage.Age);
            fields.Put(usage.Holder);
        }
    }

    private static void Put(ref Output fields, LimitKey key, LimitRule rule)
    {
        fields.Put(key.Table);
        fields.Put(key.Digest);
        fields.Put((byte)rule.Kind);
        fields.Put(rule.Limit);
        fields.Put(rule.Period);
        fields.Put(rule.Segments);
        fields.Put(rule.Refill);
    }

    private static PermitBatch? ReadBatch(ref ContentReader fields) =>
        ReadItems<PermitUse>(ref fields, UsageSize, ReadUsage) is { } reports
        && ReadItems<Take>(ref fields, TakeSize, ReadTake) is { } takes
            ? new PermitBatch(reports, takes)
            : null;

    private static Handover? ReadHandover(ref ContentReader fields)
    {
        var own = (LimitRole)fields.ReadNumber<byte>();
        var seen = (LimitRole)fields.ReadNumber<byte>();
        var isLast = fields.ReadNumber<byte>() != 0;
        var isUnconfirmed = fields.ReadNumber<byte>() != 0;

        return
            own is LimitRole.Guest or LimitRole.Owner
            && seen <= LimitRole.Owner
            && ReadItems<PermitUse>(ref fields, UsageSize, ReadUsage) is { } counts
            ? new Handover(own, seen, counts) { IsLast = isLast, IsUnconfirmed = isUnconfirmed }
            : null;
    }

    private static T[]? ReadItems<T>(ref ContentReader fields, int size, ItemReader<T> read)
        where T : struct
    {
        var count = fields.ReadNumber<ushort>();

        if (count > MaxItems || count * size > fields.Rest.Length)
        {
            return null;
        }

        var items = new T[count];

        for (var i = 0; i < count; i++)
        {
            if (read(ref fields) is not { } item)
            {
                return null;
            }

            items[i] = item;
        }

        return items;
    }

    private static PermitUse? ReadUsage(ref ContentReader fields)
    {
        var usage = new PermitUse(
            ReadKey(ref fields),
            ReadRule(ref fields),
            fields.ReadNumber<int>(),
            fields.ReadNumber<long>(),
            fields.ReadNumber<ulong>()
        );
        return usage is { Rule.IsValid: true, Permits: >= 0, Age: >= 0 and <= LimitRule.MaxWindow }
            ? usage
            : null;
    }

    private static Take? ReadTake(ref ContentReader fields)
    {
        var key = ReadKey(ref fields);
        var rule = ReadRule(ref fields);
        var permits = fields.ReadNumber<int>();
        var lot = fields.ReadNumber<int>();
        var flags = fields.ReadNumber<byte>();
        rule = rule with { RefillsEvenly = (flags & RefillsEvenly) != 0 };
        var take = new Take(key, rule, permits, lot, (flags & WillRepeat) != 0);
        return take is { Rule.IsValid: true, Permits: >= 0, Lot: >= 0 } && take.Permits <= take.Rule.Limit
            ? take
            : null;
    }

    private static Answer? ReadAnswer(ref ContentReader fields)
    {
        var answer = new Answer(
            (Verdict)fields.ReadNumber<byte>(),
            fields.ReadNumber<int>(),
            fields.ReadNumber<int>(),
            fields.ReadNumber<long>()
        );
        return
            answer is { Lot: >= 0, Remaining: >= 0, Wait: >= 0 and <= LimitRule.MaxWindow }
            && answer.Verdict is >= Verdict.Granted and <= Verdict.NotOwner
            ? answer
            : null;
    }

    private static LimitKey ReadKey(ref ContentReader fields) =>
        new(fields.ReadNumber<ulong>(), fields.ReadNumber<UInt128>());

    private static LimitRule ReadRule(ref ContentReader fields) =>
        new(
            (LimitKind)fields.ReadNumber<byte>(),
            fields.ReadNumber<int>(),
            fields.ReadNumber<long>(),
            fields.ReadNumber<int>(),
            fields.ReadNumber<int>()
        );

    private ref struct Output(Span<byte> bytes)
    {
        private Span<byte> _rest = bytes;

        public void Put<T>(T value)
            where T : IBinaryInteger<T> => _rest = _rest[value.WriteLittleEndian(_rest)..];
    }
}
