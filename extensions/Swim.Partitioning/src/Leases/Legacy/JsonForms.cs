using Microsoft.FSharp.Core;
using Swim.Core.Leases;

namespace Swim.Partitioning;

/// <summary>Converts lease messages to and from the JSON that members of earlier releases send, with one call per request.</summary>
internal static class JsonForms
{
    public static LeaseRequest ToJson(this Request<NodeIdentity> request) =>
        new(
            (LeaseRequestKind)request.Kind,
            request.Number,
            TimeSpan.FromTicks(request.PromiseTime),
            ToJson(request.News),
            request.Successor?.Value,
            request.Released
        );

    public static LeaseReply ToJson(this Reply<NodeIdentity> reply) =>
        new(
            reply.IsGranted,
            reply.HighestNumber,
            reply.SinceHolder is { Value: var ticks } ? TimeSpan.FromTicks(ticks) : null,
            reply.IsRunning,
            ToJson(reply.News)
        );

    public static Request<NodeIdentity> ToStep(this LeaseRequest request) =>
        new(
            (RequestKind)request.Kind,
            request.Number,
            request.PromiseTime.Ticks,
            ToStep(request.News),
            OptionOf(request.Successor),
            request.Released
        );

    public static Reply<NodeIdentity> ToStep(this LeaseReply reply) =>
        new(
            reply.IsGranted,
            reply.HighestNumber,
            OptionOf(reply.SinceHolder?.Ticks),
            reply.IsRunning,
            ToStep(reply.News)
        );

    /// <summary>Whether the member lists in the news are short enough to be passed on in the binary format.</summary>
    public static bool IsInBounds(this LeaseNews news) =>
        new[]
        {
            news.Left,
            news.Ended,
            news.Electorate?.Voters.Members,
            news.Electorate?.Previous?.Members,
        }.All(members => members is not { Length: > ExchangeCodec.MaxMembers });

    private static LeaseNews ToJson(News<NodeIdentity> news) =>
        new(
            news.Electorate?.Value is { } known
                ? new ElectorateJson(
                    known.Number,
                    known.Change,
                    ToJson(known.Voters),
                    known.Previous is { Value: var previous } ? ToJson(previous) : null
                )
                : null,
            news.Left,
            news.Ended,
            // A report without a run is left out, because a member of an earlier release would refuse the whole message.
            news.Progress?.Value
                is JobProgress { Run: not null } progress
                ? progress
                : null,
            news.IsStopping
        );

    /// <summary>
    /// R24.2: converts a list of voters. A list with a witness vote gets no tiebreaker, so that a reader that knows no witness votes counts no half as a
    /// quorum.
    /// </summary>
    private static VotersJson ToJson(LeaseVoters<NodeIdentity> voters) =>
        new(voters.Members, voters.WitnessVote is null ? voters.Tiebreaker?.Value : null);

    private static News<NodeIdentity> ToStep(LeaseNews news) =>
        new(
            news.Electorate is { } known ? new(ToStep(known)) : null,
            news.Left,
            news.Ended,
            news.Progress is { } progress ? new(progress) : null,
            news.IsStopping
        );

    private static LeaseElectorate<NodeIdentity> ToStep(ElectorateJson known) =>
        new(
            known.Number,
            known.Change,
            ToStep(known.Voters),
            known.Previous is { } previous ? new(ToStep(previous)) : null
        );

    private static LeaseVoters<NodeIdentity> ToStep(VotersJson voters) =>
        new(voters.Members, OptionOf(voters.Tiebreaker), witnessVote: null);

    private static FSharpOption<T>? OptionOf<T>(T? value)
        where T : struct => value is { } some ? new(some) : null;
}
