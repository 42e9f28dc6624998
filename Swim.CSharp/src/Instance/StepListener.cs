using Microsoft.FSharp.Collections;
using Swim.Core;

namespace Swim;

/// <summary>Is told what the steps of an instance show of the troubles of members. The thread that drives the instance calls it.</summary>
internal interface IEvidenceReader<TIdentity>
{
    /// <summary>A packet arrived and was decoded.</summary>
    void Heard();

    /// <summary>A step showed this to the member that has the identity <paramref name="self"/> now.</summary>
    void Showed(TIdentity self, IEnumerable<Evidence<TIdentity>> evidence);
}

/// <summary>Tells a watcher when probes begin and how they end (R7), and a reader what steps show.</summary>
internal sealed class StepListener<TIdentity> : IStepListener<TIdentity>
{
    public IInstanceWatcher<TIdentity>? Watcher { get; set; }

    public IEvidenceReader<TIdentity>? Reader { get; set; }

    public void Received(MessageKind kind, int bytes)
    {
        Watcher?.Received(kind, bytes);
        Reader?.Heard();
    }

    public void Showed(TIdentity self, FSharpList<Evidence<TIdentity>> evidence) =>
        Reader?.Showed(self, evidence);

    public void ProbeChanged(Probe<TIdentity> before, Probe<TIdentity> after, bool isVoid, bool endsRollCall)
    {
        var isNext = after.Number != before.Number;

        if (before.Target.IsSome && !before.Answered)
        {
            if (isNext || after.Answered)
            {
                Watcher?.ProbeEnded(before.Target.Value.Identity, ResultOf(isNext ? before : after));
            }
            else if (after.Target.IsNone && (isVoid || endsRollCall || AwaitsOneNack(before)))
            {
                Watcher?.ProbeEnded(
                    before.Target.Value.Identity,
                    isVoid ? ProbeResult.Incomplete : ProbeResult.Failed
                );
            }
        }

        if (isNext)
        {
            Watcher?.ProbeStarted();
        }
    }

    // R14.1: the last one ends the probe before its period is over.
    private static bool AwaitsOneNack(Probe<TIdentity> probe) =>
        probe.Helpers.Length == probe.Nacks.Length + 1;

    private static ProbeResult ResultOf(Probe<TIdentity> probe) =>
        probe.Answer switch
        {
            ProbeAnswer.Direct => ProbeResult.Direct,
            ProbeAnswer.Indirect => ProbeResult.Indirect,
            _ => probe.ReachedIndirect ? ProbeResult.Failed : ProbeResult.Incomplete,
        };
}
