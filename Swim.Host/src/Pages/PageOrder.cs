namespace Swim.Host;

/// <summary>The order in which pages list members.</summary>
internal static class PageOrder
{
    /// <summary>Orders members by name, with <c>web-2</c> before <c>web-10</c>. It uses no culture, because small container images have none.</summary>
    public static IComparer<PageMember> OfMembers { get; } =
        Comparer<PageMember>.Create((left, right) => Compare(left.ToString(), right.ToString()));

    private static int Compare(string left, string right)
    {
        const string Digits = "0123456789";
        var byStem = left.AsSpan().TrimEnd(Digits).SequenceCompareTo(right.AsSpan().TrimEnd(Digits));

        return byStem != 0 ? byStem
            : left.Length != right.Length ? left.Length - right.Length
            : string.CompareOrdinal(left, right);
    }
}
