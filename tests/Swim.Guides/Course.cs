using System.Diagnostics;
using Swim.TestKit;

namespace Swim.Guides;

/// <summary>Runs the tutorials, which make the projects that the other guides use, and then those guides.</summary>
internal sealed class Course(Options options, CancellationToken stop)
{
    // How many guides run at once. A build takes two cores, and without free cores the members of another guide would warn that they run late, which
    // fails that guide.
    private static readonly int GuidesAtOnce = Math.Max(1, Environment.ProcessorCount / 2);

    private int _failures;

    /// <summary>Returns whether all pages passed.</summary>
    public async Task<bool> RunAsync()
    {
        var pages = options.Pages is [] ? AllPages() : options.Pages;
        var guides = pages.Order(StringComparer.Ordinal).Select(Guide.Read).ToList();
        using var workplace = await Workplace.CreateAsync(options, stop);

        foreach (var tutorial in Tutorial.All)
        {
            await RunAsync(PartToRun(tutorial, guides), workplace, workplace.Clone);

            if (_failures > 0)
            {
                return false;
            }
        }

        await Parallel.ForEachAsync(
            guides.Where(guide => guide.CommandCount > 0 && Tutorial.All.All(one => one.Page != guide.Name)),
            new ParallelOptions { MaxDegreeOfParallelism = GuidesAtOnce, CancellationToken = stop },
            async (guide, _) =>
                await RunAsync(guide, workplace, workplace.CopyProject(Tutorial.Before(guide).Project))
        );

        foreach (var guide in guides)
        {
            foreach (var skip in guide.Steps.OfType<Skip>())
            {
                Console.WriteLine($"{guide.Name}, line {skip.Line}: not run, because {skip.Reason}");
            }
        }

        return _failures == 0;
    }

    /// <summary>The shop does not begin with the project of a tutorial, and has tests of its own.</summary>
    private static string[] AllPages() =>
        [
            .. Directory.GetFiles(RepositoryFiles.PathOf("docs"), "*.md"),
            .. from page in RepositoryFiles.Files("samples", ".md")
            where page != "samples/Shop/README.md"
            select RepositoryFiles.PathOf(page),
        ];

    /// <summary>If the command line omits a tutorial, only its project is needed, unless it must also install the tool.</summary>
    private Guide PartToRun(Tutorial tutorial, List<Guide> guides)
    {
        if (guides.Find(guide => guide.Name == tutorial.Page) is { } requested)
        {
            return requested;
        }

        var whole = Guide.Read(RepositoryFiles.PathOf("docs", tutorial.Page));
        return tutorial == Tutorial.Web && options.Tool is null ? whole : whole.UpToProgram();
    }

    private async Task RunAsync(Guide guide, Workplace workplace, string folder)
    {
        var watch = Stopwatch.StartNew();
        await using var shell = await Shell.OpenAsync(workplace.Variables, stop);
        await using var run = new GuideRun(workplace, shell, folder, stop);
        var failure = await run.RunAsync(guide);
        var verdict =
            $"{guide.Name}: {guide.CommandCount} commands pass, in {watch.Elapsed.TotalSeconds:0} s";

        if (failure is not null)
        {
            Interlocked.Increment(ref _failures);
            verdict = $"FAILED {guide.Name}, {failure}";
        }

        // The lines are written in one call, so that the lines of pages that run at once do not mix.
        var transcript = failure is not null || options.IsVerbose ? run.Transcript : [];
        Console.WriteLine(string.Join('\n', [.. transcript, verdict]));
    }
}
