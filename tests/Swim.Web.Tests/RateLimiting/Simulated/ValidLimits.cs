using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>One message of each kind that the rate limiters exchange.</summary>
internal static class ValidLimits
{
    public static readonly LimitRule[] Rules =
    [
        LimitRule.OfWindow(5, TimeSpan.FromSeconds(3), 3),
        LimitRule.OfBucket(5, TimeSpan.FromSeconds(1), 2),
        LimitRule.OfConcurrency(5),
    ];

    private static readonly PermitUse[] Usages = Array.ConvertAll(Rules, rule => new PermitUse(
        VirtualLimits.KeyOf(rule, "0"),
        rule,
        2,
        1000,
        7
    ));

    public static byte[] Batch { get; } =
        LimitCodec.Write(
            new PermitBatch(
                Usages,
                Array.ConvertAll(Usages, usage => new AcquireRequest(usage.Key, usage.Rule, 1, 2, true))
            )
        );

    public static byte[] Handover { get; } =
        LimitCodec.Write(new Handover(LimitRole.Owner, LimitRole.Owner, Usages) { IsLast = true });

    public static byte[][] Messages => [Batch, Handover];

    public static byte[] Answers =>
        LimitCodec.Write([new(Verdict.Granted, 1, 2, 3), new(Verdict.Refused, 0, 0, 9)]);
}
