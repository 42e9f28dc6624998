namespace Swim.Partitioning.Tests.Simulated;

/// <summary>What names a job in the shared state and in the table of the witness, as the previous release writes and reads it.</summary>
public sealed class JobKeyBytesTests
{
    [Fact]
    public void The_reserved_keys_of_a_job_have_the_hash_of_its_name() =>
        Assert.Equal(
            "swim:job/fa174d014d82a584 swim:run/fa174d014d82a584",
            $"{RunMark.KeyOf("report")} {JobState.KeyOf("report")}"
        );

    [Fact]
    public void R24_7_A_job_is_reserved_by_both_parts_of_its_id_and_a_group_of_keys_by_the_first()
    {
        var job = new LeaseSettings(new(Family: 0xff00, Kind: 0x0ff0), new MemberFilter(), null, default!);

        Assert.Equal(WitnessReservations.Of(0xf0f0), job.Reservation);
        Assert.Equal(WitnessReservations.Of(0xff00), (job with { IsOfJob = false }).Reservation);
    }
}
