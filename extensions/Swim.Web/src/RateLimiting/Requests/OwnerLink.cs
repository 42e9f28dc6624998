using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>What an <see cref="OwnerLink"/> needs from the instance that asks.</summary>
internal interface ILinkUser
{
    /// <summary>Returns the usage that the owner must be told for a key now; null if there is none.</summary>
    PermitUse? DrainReport(LocalKey key);

    /// <summary>Handles the owner's answer. It is called even if the question has been closed meanwhile.</summary>
    void Answered(PermitQuestion question, Answer answer, long sentAt);

    /// <summary>Handles a question that will get no answer on this link.</summary>
    void Lost(PermitQuestion question);
}

/// <summary>
/// The calls to one owner. Only one call is under way at a time, and the questions and reports that come meanwhile travel together in the next call.
/// So calls per request fall as the load rises, and a report of held permits never overtakes a grant.
/// </summary>
internal sealed class OwnerLink(
    IExtensionEffects effects,
    NodeIdentity owner,
    long ownerTimeout,
    ILinkUser user
)
{
    // A call waits longer than its requests, because a late reply shows that the owner is back, and which permits the owner has counted.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    private readonly Queue<PermitQuestion> _questions = [];
    private readonly Queue<LocalKey> _reports = [];
    private long? _sentAt;

    public bool HasFailed { get; private set; }

    public bool IsIdle => _sentAt is null;

    /// <summary>R27.4: whether requests should not wait for this owner.</summary>
    public bool IsSilent => HasFailed || effects.Now.Ticks >= _sentAt + ownerTimeout;

    public void Ask(PermitQuestion question)
    {
        _questions.Enqueue(question);
        SendNext();
    }

    public void Report(LocalKey key)
    {
        _reports.Enqueue(key);
        SendNext();
    }

    /// <summary>Finds out with an empty call whether the owner answers.</summary>
    public void Probe()
    {
        if (IsIdle)
        {
            Send([], []);
        }
    }

    private static void NoteReturned(PermitQuestion question) =>
        question.Key.PermitsUnderWay -= question.Acquire.Permits;

    private void SendNext()
    {
        if (!IsIdle)
        {
            return;
        }

        List<PermitUse> reports = [];
        List<PermitQuestion> questions = [];

        while (reports.Count < LimitCodec.MaxItems && _reports.TryDequeue(out var key))
        {
            if (user.DrainReport(key) is { } report)
            {
                reports.Add(report);
            }
        }

        while (questions.Count < LimitCodec.MaxItems && _questions.TryDequeue(out var question))
        {
            if (question.IsOpen)
            {
                questions.Add(question);
            }
        }

        if (reports.Count + questions.Count > 0)
        {
            Send(reports, questions);
        }
    }

    private void Send(List<PermitUse> reports, List<PermitQuestion> questions)
    {
        var batch = new PermitBatch(reports, questions.ConvertAll(question => question.Acquire));
        questions.ForEach(question => question.Key.PermitsUnderWay += question.Acquire.Permits);
        _sentAt = effects.Now.Ticks;
        effects.Call(owner, LimitCodec.Write(batch), CallTimeout, end => End(end, questions));
    }

    private void End(CallEnd end, List<PermitQuestion> questions)
    {
        var sentAt = _sentAt!.Value;
        var answers = end.Reply is { } reply ? LimitCodec.ReadAnswers(reply.Span) : null;
        HasFailed = answers?.Length != questions.Count;

        if (HasFailed)
        {
            questions.ForEach(NoteReturned);
            questions.AddRange(_questions);
            _questions.Clear();
            _sentAt = null;
            questions.ForEach(user.Lost);
            return;
        }

        // The link stays busy until all answers are handled, because the next report must include their permits.
        _sentAt = effects.Now.Ticks;

        for (var i = 0; i < questions.Count; i++)
        {
            NoteReturned(questions[i]);
            user.Answered(questions[i], answers![i], sentAt);
        }

        _sentAt = null;
        SendNext();
    }
}
