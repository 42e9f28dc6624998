using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Reads the two clocks of leases, <see cref="AwakeTime"/> and <see cref="HolderTime"/>. Each extension counts from its own start, so a time
/// must stay in the extension that has read it.
/// </summary>
internal static class ClockExtensions
{
    extension(IExtensionEffects effects)
    {
        public AwakeTime AwakeNow => new(effects.Now.Ticks);

        public HolderTime HolderNow => new(effects.Now.Ticks + effects.Slept);

        public void WakeAt(AwakeTime time) => effects.WakeAt(time.Ticks);
    }

    // The operators are here, because F# allows none on an internal type.
    extension(AwakeTime)
    {
        public static Comparer<AwakeTime> Order =>
            Comparer<AwakeTime>.Create((one, other) => one.Ticks.CompareTo(other.Ticks));

        public static AwakeTime operator +(AwakeTime time, long duration) => time.Plus(duration);

        public static long operator -(AwakeTime time, AwakeTime since) => time.Since(since);

        public static bool operator <(AwakeTime one, AwakeTime other) => one.IsBefore(other);

        public static bool operator >(AwakeTime one, AwakeTime other) => one.IsAfter(other);

        public static bool operator <=(AwakeTime one, AwakeTime other) => other.HasReached(one);

        public static bool operator >=(AwakeTime one, AwakeTime other) => one.HasReached(other);
    }
}
