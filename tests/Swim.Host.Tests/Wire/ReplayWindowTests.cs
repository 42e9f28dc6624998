namespace Swim.Host.Tests;

/// <summary>R18.2: each number of a session is accepted once.</summary>
public sealed class ReplayWindowTests
{
    [Theory]
    [InlineData(0u, 1)]
    [InlineData(0u, 3)]
    [InlineData(1000u, 40)]
    [InlineData(uint.MaxValue - 5000, 700)]
    public void Every_number_is_accepted_at_most_once_and_a_recent_one_at_least_once(
        uint oldest,
        int disorder
    )
    {
        var random = new Random(disorder);
        var window = new ReplayWindow(oldest);
        var accepted = new HashSet<uint>();
        var highest = 0u;

        // Each number is sent once, and up to `disorder` others overtake it; then copies of all arrive.
        var sent = Enumerable
            .Range(0, 5000)
            .Select(index => (Number: oldest + (uint)index, At: index + random.Next(disorder)))
            .OrderBy(packet => packet.At)
            .Select(packet => packet.Number)
            .ToList();

        foreach (
            var number in sent.SelectMany(number => new[] { number, number, number - (uint)random.Next(600) })
        )
        {
            var isNew = window.IsNew(number);

            if (number < oldest || accepted.Contains(number))
            {
                Assert.False(isNew, $"{number} is accepted again");
            }
            else if (accepted.Count == 0 || number + 512L > highest)
            {
                Assert.True(isNew, $"{number} is refused although {highest} is the highest");
            }

            if (isNew)
            {
                window.Add(number);
                accepted.Add(number);
                highest = Math.Max(highest, number);
            }
        }
    }

    [Fact]
    public void The_last_number_is_accepted_once()
    {
        var window = new ReplayWindow(7);
        Assert.False(window.IsNew(6));
        Assert.True(window.IsNew(uint.MaxValue));
        window.Add(uint.MaxValue);
        Assert.False(window.IsNew(uint.MaxValue));
        Assert.False(window.IsNew(7));
        Assert.True(window.IsNew(uint.MaxValue - 1));
    }
}
