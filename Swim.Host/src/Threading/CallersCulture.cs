using System.Globalization;

namespace Swim.Host;

/// <summary>
/// Gives a thread of a member the culture of its starter, which .NET keeps in the execution context. A program that sets its culture before the
/// start expects its query handlers and providers to parse and format in that culture.
/// </summary>
internal static class CallersCulture
{
    /// <summary>Wraps the work of a new thread. The thread keeps following the process's default culture unless the caller has chosen another.</summary>
    public static Action For(Action work)
    {
        var culture = CultureInfo.CurrentCulture;
        var uiCulture = CultureInfo.CurrentUICulture;
        return Run;

        void Run()
        {
            if (!ReferenceEquals(CultureInfo.CurrentCulture, culture))
            {
                CultureInfo.CurrentCulture = culture;
            }

            if (!ReferenceEquals(CultureInfo.CurrentUICulture, uiCulture))
            {
                CultureInfo.CurrentUICulture = uiCulture;
            }

            work();
        }
    }
}
