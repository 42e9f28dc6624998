namespace Swim.Guides;

/// <summary>A page and its steps.</summary>
internal sealed record Guide(string Name, string Text, List<Step> Steps)
{
    public int CommandCount => Steps.Count(step => step is RunCommand or StartTerminal);

    public static Guide Read(string path)
    {
        var file = new FileInfo(path);
        var name = file.Name == "README.md" ? $"{file.Directory!.Name}/{file.Name}" : file.Name;

        try
        {
            var text = File.ReadAllText(path);
            return new Guide(name, text, GuideParser.Parse(text));
        }
        catch (GuideException error)
        {
            throw new GuideException($"{name}: {error.Message}");
        }
    }

    /// <summary>The beginning of this guide, up to and with its first program.</summary>
    public Guide UpToProgram() =>
        new($"the beginning of {Name}", Text, Steps[..(Steps.FindIndex(step => step is WriteProgram) + 1)]);
}
