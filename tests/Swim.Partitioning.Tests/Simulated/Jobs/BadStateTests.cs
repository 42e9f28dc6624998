using System.Text;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R20.16: a state reaches every instance, so a value that ended a job would make all of them unhealthy.</summary>
public sealed class BadStateTests : LeasedCluster
{
    [Theory]
    [InlineData("swim:job/fa174d014d82a584", "ran 9999-12-31T23:59:59.9999999Z")]
    [InlineData(
        "swim:run/fa174d014d82a584",
        """{"schedule":{"text":"5s UTC","since":"9999-12-31T23:59:59Z"},"runs":[]}"""
    )]
    [InlineData("swim:run/fa174d014d82a584", """{"schedule":null,"runs":[null,{"member":7}]}""")]
    public void A_job_continues_after_a_bad_value_under_its_key(string key, string value)
    {
        (Options.Schedule, Job.RunSeconds) = ("5s", 1);
        var all = Form(2);
        all[1].SetState(key, Encoding.UTF8.GetBytes(value));
        UntilRun(Job.History.Count + 2, atMost: 15);
        all[0].Process.Stop(0);

        UntilRun(Job.History.Count + 2, atMost: 15);
    }
}
