using System.Threading.Channels;

namespace Swim.Partitioning;

/// <summary>The questions of members that want a run. They wait for the job's next step, because only that may use the turns.</summary>
internal sealed class RunQuestions
{
    private readonly Channel<(bool Runs, TaskCompletionSource<RunNowReply> Reply)> _waiting =
        Channel.CreateUnbounded<(bool, TaskCompletionSource<RunNowReply>)>();

    /// <summary>Asks whether this member could run the job now, or has it run the job. Any thread may call it.</summary>
    public Task<RunNowReply> AskAsync(bool runs)
    {
        var reply = new TaskCompletionSource<RunNowReply>(TaskCreationOptions.RunContinuationsAsynchronously);

        if (!_waiting.Writer.TryWrite((runs, reply)))
        {
            reply.SetResult(new RunNowReply("this member stops", null));
        }

        return reply.Task;
    }

    /// <summary>Refuses all later questions.</summary>
    public void Close() => _waiting.Writer.Complete();

    /// <summary>Returns false if no question was waiting.</summary>
    public bool Answer(JobTurns turns)
    {
        var wasAsked = false;

        while (_waiting.Reader.TryRead(out var question))
        {
            wasAsked = true;

            if (question.Runs)
            {
                turns.RunNow(question.Reply.SetResult);
            }
            else
            {
                question.Reply.SetResult(new RunNowReply(turns.WhyNotRunNow(), null));
            }
        }

        return wasAsked;
    }
}
