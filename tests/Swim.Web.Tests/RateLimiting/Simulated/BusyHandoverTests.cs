using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>
/// R27.5: an instance starts and another stops while permits of many keys are taken and released all the time. So each message of a handover
/// crosses reports and answers, which is rare in the fault simulation.
/// </summary>
public sealed class BusyHandoverTests
{
    [Fact]
    public void R27_5_A_concurrency_limit_is_exact_while_busy_keys_move() =>
        RandomRuns.Play(1, 2, randomSeed => new Run(randomSeed).Play());

    [Fact, Trait("Tier", "Long")]
    public void R27_5_A_concurrency_limit_is_exact_in_many_runs_in_which_busy_keys_move() =>
        RandomRuns.Play(3, 40, randomSeed => new Run(randomSeed).Play());

    private sealed class Run(int randomSeed)
    {
        private const int Keys = 24;

        private static readonly LimitRule Three = LimitRule.OfConcurrency(3);

        private readonly VirtualCluster _cluster = new(randomSeed);
        private readonly List<(VirtualLimits At, PermitRequest Request)> _requests = [];
        private List<VirtualLimits> _serving = [];

        public void Play()
        {
            _serving = VirtualLimits.Form(_cluster, 3);
            var added = new VirtualLimits(_cluster.Add(null, _serving[0].Machine));
            WorkUntil(() => added.IsSettled);
            _serving.Add(added);
            AssertAllFreeAfterRelease();

            var leaving = _cluster.Draw(_serving);
            _serving.Remove(leaving);
            WorkFor(0.03);
            leaving.Process.Stop();
            WorkFor(_cluster.Draw([0.002, 0.005, 0.05]));
            AssertAllFreeAfterRelease();
        }

        private void WorkFor(double seconds)
        {
            var end = _cluster.Seconds + seconds;
            WorkUntil(() => _cluster.Seconds >= end);
        }

        private void WorkUntil(Func<bool> isOver)
        {
            for (var end = _cluster.Seconds + 10; !isOver(); _cluster.Run(0.001))
            {
                Assert.True(_cluster.Seconds < end, "The change of owners does not end.");
                _requests.RemoveAll(one => one.Request.Result == PermitResult.Refused);
                var held = _requests.FindAll(one => one.Request.Result == PermitResult.Granted);
                var most = held.CountBy(one => one.Request.Key.Key)
                    .Select(key => key.Value)
                    .DefaultIfEmpty()
                    .Max();
                Assert.True(most <= Three.Limit, $"{most} permits are held at {_cluster.Seconds:0.000}.");

                held.FindAll(_ => _cluster.Random.Next(10) == 0).ForEach(Release);

                for (var count = 0; count < Keys / 3; count++)
                {
                    var at = _cluster.Draw(_serving);
                    _requests.Add((at, at.Acquire(Three, $"{_cluster.Random.Next(Keys)}")));
                }
            }
        }

        private void Release((VirtualLimits At, PermitRequest Request) held)
        {
            _requests.Remove(held);
            held.At.Release(held.Request);
        }

        private void ReleaseAll() =>
            _requests.FindAll(one => one.Request.Result == PermitResult.Granted).ForEach(Release);

        private void AssertAllFreeAfterRelease()
        {
            ReleaseAll();
            _cluster.Run(0.11);
            ReleaseAll();
            _cluster.Run(0.05);
            var at = _serving[0];
            var whole = Enumerable
                .Range(0, Keys)
                .Select(key => at.Acquire(Three, $"{key}", Three.Limit))
                .ToList();
            _cluster.Run(0.05);

            Assert.All(whole, request => Assert.Equal(PermitResult.Granted, request.Result));
            whole.ForEach(at.Release);
        }
    }
}
