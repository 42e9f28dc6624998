namespace Swim.Released.Behaviour;

/// <summary>The releases that the tables of cases mention.</summary>
internal static class Versions
{
    public const string V297 = "0.1.0-alpha.0.297";
    public const string V459 = "0.1.0-alpha.0.459";
    public const string V698 = "0.1.0-alpha.0.698";
    public const string V887 = "0.1.0-alpha.0.887";
    public const string V1036 = "0.1.0-alpha.0.1036";
}
