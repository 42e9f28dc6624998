using System.Globalization;

namespace Swim.Host;

/// <summary>
/// Keeps the execution context of the code that starts a member away from the application's code that the member calls later. The starter may be
/// a request, whose user, trace and transaction that code must not see. Only the culture is passed on, because a program that sets it before the
/// start expects its handlers and providers to parse and format in that culture.
/// </summary>
internal static class StartersContext
{
    /// <summary>Wraps the work of a thread that <see cref="ThreadStarter"/> starts, and that therefore has no context.</summary>
    public static Action WithCulture(Action work)
    {
        var setCulture = CaptureCulture();
        return setCulture + work;
    }

    /// <summary>Begins work on the thread pool, without the context.</summary>
    public static Task RunWithout(Func<Task> work)
    {
        var setCulture = CaptureCulture();
        using var flow = ExecutionContext.SuppressFlow();

        return Pool.Run(() =>
        {
            setCulture();
            return work();
        });
    }

    /// <summary>
    /// Returns an action that applies the caller's culture. Only a culture that differs is set, so that other work keeps following the process's default.
    /// </summary>
    private static Action CaptureCulture()
    {
        var culture = CultureInfo.CurrentCulture;
        var uiCulture = CultureInfo.CurrentUICulture;
        return Set;

        void Set()
        {
            if (!ReferenceEquals(CultureInfo.CurrentCulture, culture))
            {
                CultureInfo.CurrentCulture = culture;
            }

            if (!ReferenceEquals(CultureInfo.CurrentUICulture, uiCulture))
            {
                CultureInfo.CurrentUICulture = uiCulture;
            }
        }
    }
}
