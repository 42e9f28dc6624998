using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Xunit.v3;

namespace Swim.TestKit;

/// <summary>
/// Ends a suite with an error when no test has begun or ended for ten minutes. This is the deadline of the waits that
/// take no token, such as <c>await using</c>. The whole process ends, because a blocked test cannot be aborted.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class WatchdogAttribute : BeforeAfterTestAttribute
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);
    private static readonly ConcurrentDictionary<IXunitTest, string> Running = new();
    private static readonly Timer Alarm = new(_ => EndSuite());

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        Running[test] = test.TestDisplayName;
        Alarm.Change(Limit, Timeout.InfiniteTimeSpan);
    }

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        Running.TryRemove(test, out _);
        Alarm.Change(Limit, Timeout.InfiniteTimeSpan);
    }

    private static void EndSuite()
    {
        // A debugging session, a search through many random seeds and a simulation of a chosen size may take any time.
        string[] sizes = ["SWIM_SEEDS", "SWIM_FUZZ_SECONDS", "SWIM_MEMBERS", "SWIM_DAY_MINUTES"];

        if (Debugger.IsAttached || sizes.Any(name => Environment.GetEnvironmentVariable(name) is not null))
        {
            return;
        }

        var tests = Running.IsEmpty ? "the setup or cleanup of a test" : string.Join(", ", Running.Values);
        Environment.FailFast(
            $"No test began or ended for {Limit.TotalMinutes} minutes. Still running: {tests}"
        );
    }
}
