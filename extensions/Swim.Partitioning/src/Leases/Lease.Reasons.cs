using Swim.Host;

namespace Swim.Partitioning;

/// <content>Says why this member does not hold the lease, for the log and for hints.</content>
internal sealed partial class Lease
{
    private long? _unansweredSince;

    private LeaseStatus? WhyRefused(Round poll)
    {
        var voters = NeedsFirstElectorate
            ? [.. _seen]
            : _electorate!.Members().Where(one => !IsGone(one)).ToList();
        var silent = voters.FindAll(member =>
            poll.Replies.GetValueOrDefault(member) is null && !Members.Snapshot.IsRemoved(member)
        );
        var then =
            settings.MaxPartitionTime == Timeout.InfiniteTimeSpan
                ? "It waits until they answer, or an operator removes them (swim remove)"
                : $"It continues without them after {settings.MaxPartitionTime.TotalSeconds} s (MaxPartitionTime). A job with RunOnEachSide would not wait for a majority";

        if (poll.Replies.Any(one => one.Value is { IsGranted: false } && !IsGone(one.Key)))
        {
            return new(null, "another member holds its lease");
        }

        var mayBeUnheard = NeedsFirstElectorate && MayBeUnheard;

        if (!mayBeUnheard && silent.Count == 0)
        {
            _unansweredSince = null;
            return null;
        }

        // The first polls of a healthy start also go unanswered, because the connections are not open yet. That happens
        // again with each member that joins before the first holder is chosen.
        _unansweredSince ??= _now;
        var askingSince = NeedsFirstElectorate ? _unansweredSince : _freeSince;

        if (_now - askingSince < 3 * PollPeriod)
        {
            return new(null, "this member is asking the others who holds its lease");
        }

        if (mayBeUnheard)
        {
            return new(
                null,
                $"it may be running at the seeds or other members, which do not answer. {then}",
                true
            );
        }

        var names = string.Join(", ", silent.Take(3).Select(Members.NameOf));
        var others = silent.Count > 3 ? $" and {silent.Count - 3} more" : "";
        return new(
            null,
            $"it may be running at {names}{others}, which this member cannot reach over TCP. {then}",
            true
        );
    }

    private LeaseStatus WhyNotHolding() =>
        (_holding, PromisedTo()) switch
        {
            ({ } yielding, _) => new(
                null,
                yielding.Successor is null ? "this member no longer runs it" : "it has failed here repeatedly"
            ),
            (_, { } holder) when holder != Self => new(
                null,
                $"it runs at {Members.NameOf(holder)}, which holds its lease"
            ),
            _ when _lastRefusal is not null => _lastRefusal,
            _ when _lossReason is not null => new(null, _lossReason),
            _ when !IsCandidate => new(null, "its Filter does not choose this member"),
            _ when NeedsFirstElectorate => new(
                null,
                $"the oldest member takes it {settings.SettleTime.TotalSeconds} s after joining (SettleTime)"
            ),
            _ => new(null, "its lease is passing to another member"),
        };
}
