using System.Runtime.CompilerServices;

namespace Swim.FaultSimulation;

/// <summary>An exception that the manual makes to one of its guarantees. A checker may excuse nothing without one.</summary>
/// <param name="Page">The page that states it, from the root of the repository.</param>
/// <param name="Sentence">The words of that page.</param>
/// <param name="Name">Its name in reports, which is that of its field.</param>
internal sealed record Exemption(string Page, string Sentence, [CallerMemberName] string Name = "")
{
    /// <summary>Whether it also applies on a day of only starts and stops. Such an exemption covers only the first seconds of a new instance.</summary>
    public bool IsOrdinary { get; init; }
}
