using System.Net;

namespace Swim.Host;

/// <summary>What a test cluster knows beyond the member of one of its hosts. Any thread may use it.</summary>
internal interface ITestHost
{
    /// <summary>Whether the test has put that member on another side of a split.</summary>
    bool IsSeparatedFrom(IPEndPoint other);

    /// <summary>Whether this snapshot of the member has the present metadata, with the whole offer, of all hosts that it is sure to meet.</summary>
    bool KnowsAllHosts(SwimSnapshot<NodeIdentity> snapshot);

    /// <summary>Notes that the member has work which begins only when time passes, so that a clock that stands still is worth a warning.</summary>
    void NeedTime();

    /// <summary>Has the test's clock wait for code of the application, until <see cref="ReleaseClock"/> or for two seconds.</summary>
    /// <param name="work">Any object that stands for that code.</param>
    void HoldClock(object work);

    void ReleaseClock(object work);

    /// <summary>Has the test's clock take short steps for two seconds, so that the timers of different members ring in their order.</summary>
    void SlowClock();
}
