namespace Swim.Partitioning;

/// <content>What this member knows of the electorate, and what it promises to others (R22.1 to R22.3).</content>
internal sealed partial class Lease
{
    // Numbers are times of day in milliseconds, and no clock is wrong by a thousand years.
    private const long MaxLead = 1000 * 365 * TimeSpan.MillisecondsPerDay;

    private static readonly TimeSpan MaxPromiseTime = TimeSpan.FromDays(3);

    // The members that have said that they no longer run the job.
    private readonly HashSet<NodeIdentity> _stopping = [];
    private Electorate? _electorate;
    private JobProgress? _progress;
    private long _reports;
    private Promise? _promise;
    private long _highest;
    private long _highestGranted;
    private long _released;

    // Members may have different options during a deployment.
    private long _longestPromise = settings.PromiseTime.Ticks;

    // The last renewal that this member has granted, which may be its own.
    private (NodeIdentity Member, long At)? _heard;

    private bool IsVoter => _members is not null && _electorate?.Members().Contains(Self) == true;

    /// <summary>Answers the request of another member. It returns null if this one cannot take part yet, or the request is absurd.</summary>
    public LeaseReply? Answer(NodeIdentity sender, LeaseRequest request) =>
        Use(() =>
            _members is not null && request.PromiseTime <= MaxPromiseTime ? Decide(sender, request) : null
        );

    /// <summary>R22.4: the limit moves with the clock, so a claim above the highest number that was accepted is accepted too.</summary>
    private bool IsPlausible(long number) => number <= clock.GetUtcNow().ToUnixTimeMilliseconds() + MaxLead;

    private void NoteNumber(long number) =>
        _highest = IsPlausible(number) ? Math.Max(_highest, number) : _highest;

    private LeaseReply Decide(NodeIdentity sender, LeaseRequest request)
    {
        var isOutdated = _electorate?.IsNewerThan(request.News.Electorate) == true;
        TakeNews(sender, request.News);
        NoteNumber(request.Kind == LeaseRequestKind.Poll ? 0 : request.Number);
        _longestPromise = Math.Max(_longestPromise, request.PromiseTime.Ticks);
        EndPromiseIfReleased(request.Released);

        // The others no longer count the vote of a member that has left. Only its own run may still need the lease.
        var isFree = (PromisedTo() is not { } bound || bound == sender) && (sender == Self || !IsGone(Self));
        var isGranted = request.Kind switch
        {
            _ when !IsPlausible(request.Number) => false,
            LeaseRequestKind.Claim => isFree && _runs == 0 && request.Number > _highestGranted,
            LeaseRequestKind.Renew => isFree && !isOutdated && request.Number != _released,
            _ => isFree,
        };

        if (isGranted && request.Kind is LeaseRequestKind.Claim or LeaseRequestKind.Renew)
        {
            _cutShort =
                _promise is { } earlier && earlier.To != sender && _now < earlier.Until ? earlier : _cutShort;
            _promise = new Promise(sender, request.Number, _now + request.PromiseTime.Ticks);
            _highestGranted = Math.Max(_highestGranted, request.Number);
            _heard = request.Kind == LeaseRequestKind.Renew ? (sender, _now) : _heard;
        }
        else if (request.Kind == LeaseRequestKind.Release)
        {
            TakeRelease(sender, request);
        }

        var sinceHolder = _heard is { At: var at } ? TimeSpan.FromTicks(_now - at) : (TimeSpan?)null;
        return new LeaseReply(isGranted, _highest, sinceHolder, _runs > 0, News());
    }

    private void TakeRelease(NodeIdentity sender, LeaseRequest release)
    {
        if (_promise is { } promise && promise.To == sender && promise.Number <= release.Number)
        {
            _promise = null;
        }

        if (release.Successor is not null)
        {
            _freeSince = null;
            _successor = release.Successor;
        }
    }

    /// <summary>The successor's claim may arrive before the release itself.</summary>
    private void EndPromiseIfReleased(long released)
    {
        _released = IsPlausible(released) ? Math.Max(_released, released) : _released;

        if (_promise?.Number == released)
        {
            _promise = null;
        }
    }

    private NodeIdentity? PromisedTo() =>
        _promise is { } promise && _now < EndOf(promise) ? promise.To : null;

    private LeaseNews News() => new(_electorate, [.. _left.Keys], [.. _ended.Keys], _progress, _jobs == 0);

    private void TakeNews(NodeIdentity sender, LeaseNews news)
    {
        if (
            news.Electorate is { } electorate
            && electorate.IsNewerThan(_electorate)
            && IsPlausible(electorate.Number)
        )
        {
            Lose("another member has taken its lease over");
            _electorate = electorate;
            _highest = Math.Max(_highest, electorate.Number);
        }

        foreach (var member in news.Left.Where(member => member != Self && IsOfInterest(member)))
        {
            _left.TryAdd(member, _now);
        }

        Array.ForEach(news.Ended, NoteEnded);
        _newsAt = sender == Self ? _newsAt : _now;
        Take(news.Progress);

        if (news.IsStopping && Members.Active.Contains(sender))
        {
            _stopping.Add(sender);
        }
        else
        {
            _stopping.Remove(sender);
        }
    }

    private bool Take(JobProgress? progress)
    {
        var isNewer = progress?.IsNewerThan(_progress) == true && IsPlausible(progress.Number);
        _progress = isNewer ? progress : _progress;
        return isNewer;
    }

    private IEnumerable<NodeIdentity> VotersOtherThanSelf() =>
        (_electorate?.Members() ?? []).Where(member => member != Self);

    /// <summary>The members to which requests go: the voters, and those that may become voters.</summary>
    private List<NodeIdentity> Addressees() =>
        [
            .. VotersOtherThanSelf()
                .Union(Members.Active.Take(Voters.Max))
                .Where(member => member != Self && !_ended.ContainsKey(member))
                .Prepend(Self),
        ];

    private sealed record Promise(NodeIdentity To, long Number, long Until);
}
