using System.Net;

namespace Swim.Host;

/// <summary>Gives the member of a test host access to its test cluster: the other hosts, the network and the fake clock. Any thread may use it.</summary>
internal interface ITestHost
{
    /// <summary>Counts what the members of the test cluster have sent to each other and not yet received.</summary>
    TestTraffic Traffic { get; }

    /// <summary>Whether the test has put that member on another side of a split.</summary>
    bool IsSeparatedFrom(IPEndPoint other);

    /// <summary>Whether a snapshot of this member has the current metadata, with the whole offer, of every host that this member is sure to meet.</summary>
    bool KnowsAllHosts(SwimSnapshot<NodeIdentity> snapshot);

    /// <summary>Notes that the member has work which begins only when time passes. The member then warns if its clock stands still.</summary>
    void NeedTime();

    /// <summary>Notes that the application waits for something that may come only when time passes, such as the timeout of a silent member.</summary>
    /// <param name="wait">The task that ends the wait.</param>
    /// <param name="what">Names the wait in a sentence, as "a request for a rate limit" does.</param>
    /// <param name="isBrief">
    /// Whether the wait has a timeout and needs no code of the application, so that the clock should move once the members are idle.
    /// </param>
    /// <param name="isStandby">Whether a correct application may wait like this for its whole life, so that the wait causes no warning.</param>
    void NoteWait(Task wait, string what, bool isBrief, bool isStandby = false);

    /// <summary>
    /// Keeps the test's clock from advancing while code of the application runs, until <see cref="ReleaseClock"/> or for at most two seconds.
    /// </summary>
    /// <param name="work">Any object that stands for that code.</param>
    void HoldClock(object work);

    void ReleaseClock(object work);

    /// <summary>
    /// Adds work that brings a feature up to date with the member's snapshot. The test cluster runs it before it lets the test continue, because the
    /// thread pool may not have got to that work yet.
    /// </summary>
    void AddCatchUp(Action catchUp);

    /// <summary>Makes the test's clock take short steps for two seconds, so that the timers of different members fire in the right order.</summary>
    void SlowClock();
}
