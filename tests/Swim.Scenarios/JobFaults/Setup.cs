namespace Swim.Scenarios.JobFaults;

/// <summary>Whether the members have <c>StrictGuarantees</c>.</summary>
internal enum Mode
{
    Default,
    Strict,
}

/// <summary>What a cluster consists of. All its members have the same options.</summary>
internal sealed record Setup(int Size, Mode Mode, bool HasWitness)
{
    public bool IsStrict => Mode == Mode.Strict;

    /// <summary>Whether the members believe the signs of a crash without a confirmation, so that they can take a running member for crashed.</summary>
    public bool TrustsSigns => !IsStrict && !HasWitness;

    /// <summary>Whether the others are a quorum without the holder. Of two, the other needs the witness to win the tie.</summary>
    public bool HasQuorumWithoutHolder => Size > 2 || HasWitness;

    /// <summary>Whether the job never runs again if its holder ends without leaving.</summary>
    public bool DependsOnHolder => IsStrict && !HasQuorumWithoutHolder;

    /// <summary>The options in words.</summary>
    public string Variant => $"{(IsStrict ? "strict" : "default")}{(HasWitness ? " with witness" : "")}";

    public override string ToString() => TrustsSigns ? $"{Size}" : $"{Size} ({Variant})";
}
