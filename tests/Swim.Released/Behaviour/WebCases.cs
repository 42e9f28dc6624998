namespace Swim.Released.Behaviour;

/// <summary>What web applications do. The rows are in the folder of the first release that has these features.</summary>
internal static partial class WebCases
{
    public static IReadOnlyList<Case> All
    {
        get
        {
            var cases = new List<Case>();
            AddTo(cases);
            return cases;
        }
    }

    static partial void AddTo(List<Case> cases);
}
