using System.Net;

namespace Swim.Host;

/// <summary>What a test cluster knows beyond the member of one of its hosts. Any thread may use it.</summary>
internal interface ITestHost
{
    /// <summary>Whether the test has put that member on another side of a split.</summary>
    bool IsSeparatedFrom(IPEndPoint other);

    /// <summary>Whether the member has published its whole offer, and this snapshot of it has the present metadata of all hosts that it can reach.</summary>
    bool KnowsAllHosts(SwimSnapshot<NodeIdentity> snapshot);

    /// <summary>Has the test's clock wait for code of the application, until <see cref="ReleaseClock"/> or for two seconds.</summary>
    /// <param name="work">Any object that stands for that code.</param>
    void HoldClock(object work);

    void ReleaseClock(object work);
}
