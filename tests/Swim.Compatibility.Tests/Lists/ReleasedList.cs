namespace Swim.Compatibility.Tests.Lists;

/// <summary>
/// A list in <c>tests/Released/lists</c>: what the previous release has of the things that scripts, alerts and dashboards of users rely on.
/// A line is a thing, or <c>THING: KIND or KIND</c>, as in <c>members --json .members[].name: null or string</c>.
/// </summary>
/// <remarks>
/// Only a new release changes the lists, and each run writes those of today to <c>artifacts/lists</c>. What is removed on purpose
/// stands in <c>tests/Released/removed.txt</c>.
/// </remarks>
internal static class ReleasedList
{
    private const string Between = ": ";
    private const string Or = " or ";

    // What is only ever null in the release may become anything.
    private const string Unknown = "null";

    /// <summary>
    /// Fails if something in the list is gone or changed its kind. What is new may come, and so may fewer kinds.
    /// </summary>
    /// <param name="name">The name of the list.</param>
    /// <param name="today">The same, as the code of today has it.</param>
    public static void AssertKept(string name, IEnumerable<string> today)
    {
        var file = RepositoryFiles.PathOf("tests", "Released", "lists", $"{name}.txt");
        var released = Read(File.Exists(file) ? File.ReadLines(file) : []);
        var now = Read(today);

        // One run may not show all kinds of a field, so a field that stays keeps the kinds of the release.
        Write(name, Read([.. Lines(released.Where(thing => now.ContainsKey(thing.Key))), .. Lines(now)]));

        Assert.True(released.Count > 0, $"{file} is missing or empty, so restore it from git");
        var removed = File.ReadAllLines(RepositoryFiles.PathOf("tests", "Released", "removed.txt"));
        var promised = released.Where(thing => !removed.Contains($"{name} {thing.Key}"));
        var broken = Broken(promised, now).ToList();
        Assert.True(
            broken.Count == 0,
            $"Scripts, alerts and dashboards of users rely on what {file} has. Keep it, or name it in "
                + $"tests/Released/removed.txt and give its upgrade step in the changelog:\n  {string.Join("\n  ", broken)}"
        );
    }

    /// <summary>What of the release is missing or different now, a line each.</summary>
    public static IEnumerable<string> Broken(IEnumerable<string> released, IEnumerable<string> today) =>
        Broken(Read(released), Read(today));

    private static IEnumerable<string> Broken(
        IEnumerable<KeyValuePair<string, SortedSet<string>>> released,
        SortedDictionary<string, SortedSet<string>> today
    )
    {
        foreach (var (thing, kinds) in released)
        {
            if (!today.TryGetValue(thing, out var now))
            {
                yield return $"{thing} is gone";
            }
            else if (!now.IsSubsetOf(kinds) && !kinds.SetEquals([Unknown]))
            {
                yield return $"{thing} was {string.Join(Or, kinds)}, and is {string.Join(Or, now)}";
            }
        }
    }

    /// <summary>The kinds of each thing; a thing may have several lines.</summary>
    private static SortedDictionary<string, SortedSet<string>> Read(IEnumerable<string> lines)
    {
        var things = new SortedDictionary<string, SortedSet<string>>(StringComparer.Ordinal);

        foreach (var line in lines)
        {
            var at = line.LastIndexOf(Between, StringComparison.Ordinal);
            var thing = at < 0 ? line : line[..at];
            things.TryAdd(thing, new SortedSet<string>(StringComparer.Ordinal));

            if (at >= 0)
            {
                things[thing].UnionWith(line[(at + Between.Length)..].Split(Or));
            }
        }

        return things;
    }

    private static IEnumerable<string> Lines(IEnumerable<KeyValuePair<string, SortedSet<string>>> things) =>
        things.Select(each =>
            each.Value.Count == 0 ? each.Key : $"{each.Key}{Between}{string.Join(Or, each.Value)}"
        );

    private static void Write(string name, SortedDictionary<string, SortedSet<string>> things)
    {
        var folder = Directory.CreateDirectory(RepositoryFiles.PathOf("artifacts", "lists"));
        File.WriteAllLines(Path.Combine(folder.FullName, $"{name}.txt"), Lines(things));
    }
}
