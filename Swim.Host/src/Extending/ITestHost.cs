using System.Net;

namespace Swim.Host;

/// <summary>What a test cluster knows beyond the member of one of its hosts. Any thread may use it.</summary>
internal interface ITestHost
{
    /// <summary>The account of what the members of the test cluster send to each other.</summary>
    TestTraffic Traffic { get; }

    /// <summary>Whether the test has put that member on another side of a split.</summary>
    bool IsSeparatedFrom(IPEndPoint other);

    /// <summary>Whether this snapshot of the member has the present metadata, with the whole offer, of all hosts that it is sure to meet.</summary>
    bool KnowsAllHosts(SwimSnapshot<NodeIdentity> snapshot);

    /// <summary>Notes that the member has work which begins only when time passes, so that a clock that stands still is worth a warning.</summary>
    void NeedTime();

    /// <summary>Notes that the application waits for something that may come only when time passes, such as the timeout of a silent member.</summary>
    /// <param name="wait">The task that ends the wait.</param>
    /// <param name="what">Names the wait in a sentence, as "a request for a rate limit" does.</param>
    /// <param name="isBrief">Whether it has a time limit and needs no code of the application, so that the clock should move once the members are idle.</param>
    /// <param name="isStandby">Whether a correct application waits for it as long as it runs, so that it is worth no warning.</param>
    void NoteWait(Task wait, string what, bool isBrief, bool isStandby = false);

    /// <summary>Has the test's clock wait for code of the application, until <see cref="ReleaseClock"/> or for two seconds.</summary>
    /// <param name="work">Any object that stands for that code.</param>
    void HoldClock(object work);

    void ReleaseClock(object work);

    /// <summary>Has the test's clock take short steps for two seconds, so that the timers of different members ring in their order.</summary>
    void SlowClock();
}
