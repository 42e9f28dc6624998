namespace Swim;

/// <summary>Names as people type them.</summary>
internal static class Spelling
{
    // No name is nearly as long, and the distance to a pasted file would take a while.
    private const int MaxLength = 100;

    /// <summary>Whether two names differ in no more than case, hyphens and underscores.</summary>
    public static bool AreSame(string left, string right) => Plain(left) == Plain(right);

    /// <summary>The name that was most likely meant; null if none is close enough to be a typing error.</summary>
    public static string? Nearest(string typed, IEnumerable<string> names)
    {
        var word = Plain(typed);

        return word.Length > MaxLength
            ? null
            : names
                .Select(name => (Name: name, Edits: Distance(word, Plain(name))))
                .Select(each =>
                    (each.Name, each.Edits, Rank: Overlap(word, Plain(each.Name)) ? 1 : each.Edits)
                )
                .Where(each => each.Rank <= Math.Max(1, word.Length / 2))
                .OrderBy(each => (each.Rank, each.Edits))
                .Select(each => each.Name)
                .FirstOrDefault();
    }

    /// <summary>The name in upper case, without hyphens, underscores and blanks.</summary>
    public static string Plain(string name) =>
        string.Concat(name.Where(letter => letter is not ('-' or '_' or ' '))).ToUpperInvariant();

    private static bool Overlap(string word, string name) =>
        word.Length > 2
        && (name.StartsWith(word, StringComparison.Ordinal) || name.EndsWith(word, StringComparison.Ordinal));

    /// <summary>How many letters must be inserted, deleted, replaced or swapped with their neighbour.</summary>
    private static int Distance(string left, string right)
    {
        var edits = new int[left.Length + 1, right.Length + 1];

        for (var row = 0; row <= left.Length; row++)
        {
            for (var column = 0; column <= right.Length; column++)
            {
                edits[row, column] = row == 0 || column == 0 ? row + column : Cheapest(row, column);
            }
        }

        return edits[left.Length, right.Length];

        int Cheapest(int row, int column)
        {
            var replaced = edits[row - 1, column - 1] + (left[row - 1] == right[column - 1] ? 0 : 1);
            var best = Math.Min(replaced, 1 + Math.Min(edits[row - 1, column], edits[row, column - 1]));
            var isSwap =
                row > 1
                && column > 1
                && left[row - 1] == right[column - 2]
                && left[row - 2] == right[column - 1];
            return isSwap ? Math.Min(best, edits[row - 2, column - 2] + 1) : best;
        }
    }
}
