namespace Swim.Partitioning.Tests.Keys;

/// <summary>The logarithm of whole numbers is one, and never rises.</summary>
public sealed class LogarithmTests
{
    [Fact]
    public void The_cost_of_a_draw_is_its_negative_logarithm()
    {
        var random = new Random(1);

        for (var attempt = 0; attempt < 100_000; attempt++)
        {
            var number = (ulong)random.NextInt64() >> random.Next(60);
            var expected = 64 - Math.Log2(number | 1);
            Assert.Equal(expected, Math.ScaleB(Logarithm.DoublingsLeft(number), -48), 1e-6);
        }
    }

    [Fact]
    public void A_higher_number_never_costs_more()
    {
        // The neighbours of every place where a segment or a doubling begins, and of random numbers.
        var random = new Random(1);
        var numbers = Enumerable
            .Range(1, 1 << 20)
            .Select(number => (ulong)number << 43)
            .Concat(Enumerable.Range(0, 100_000).Select(_ => (ulong)random.NextInt64() << 1));

        var cost = Logarithm.DoublingsLeft;
        Assert.DoesNotContain(numbers, at =>
            cost(at - 1) < cost(at) || cost(at) < cost(at + 1) || cost(at + 1) == 0
        );
    }
}
