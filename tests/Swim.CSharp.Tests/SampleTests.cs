namespace Swim.CSharp.Tests;

/// <summary>The samples of the facade and the core do what <c>docs/embedding.md</c> says of them.</summary>
[Trait("Tier", "Long")]
public sealed class SampleTests
{
    [Fact]
    public async Task Members_on_another_transport_find_each_other_and_notice_who_is_gone()
    {
        await using var sample = new SampleProcess("CustomTransport");
        await sample.LineAsync("=> the property test has passed");
        await sample.LineAsync("=> all know each other");
        await sample.LineAsync("=> the broadcast has arrived");
        await sample.LineAsync("=> the crash is detected");
        await sample.LineAsync("=> the seed has left");
        await sample.LineAsync("=> the restarted member has joined without its seed");
        await sample.EndsAsync();
    }

    [Theory]
    [InlineData("OwnIdentity")]
    [InlineData("CustomBroadcast")]
    [InlineData("PureStep")]
    [InlineData("FSharpHost")]
    public async Task A_sample_prints_what_the_guide_shows(string name)
    {
        var guide = RepositoryFiles.Read("docs", "embedding.md");
        var output = guide.Split($"$ dotnet run --project samples/{name}\n")[1].Split("\n```")[0];
        await using var sample = new SampleProcess(name);

        foreach (var line in output.Split('\n'))
        {
            Assert.Equal(line, await sample.LineAsync(""));
        }

        await sample.EndsAsync();
    }

    [Theory]
    [InlineData("cs", "OwnIdentity/Program.cs", 0)]
    [InlineData("cs", "OwnIdentity/Program.cs", 1)]
    [InlineData("cs", "CustomBroadcast/Program.cs", 4)]
    [InlineData("cs", "CustomTransport/PropertyTest.cs", 5)]
    [InlineData("fsharp", "PureStep/Program.fs", 0)]
    public void The_code_of_the_guide_is_part_of_its_sample(string language, string file, int block)
    {
        var code = RepositoryFiles
            .Read("docs", "embedding.md")
            .Split($"```{language}\n")[block + 1]
            .Split("```")[0];

        Assert.Contains(code, RepositoryFiles.Read("samples", file));
    }
}
