using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swim.Compatibility.Tests.Files;

/// <summary>An <c>appsettings.json</c> with every setting of a release, written as that release documents it.</summary>
public sealed class SettingsTests
{
    public static TheoryData<string> Versions => [.. Releases.All];

    [Fact]
    public void Each_setting_has_the_value_that_it_had_with_the_previous_release()
    {
        var folder = ReleasedFiles.FolderOf(Releases.Previous);
        var before = Call(ReleasedProgram.Previous, "Read", folder);
        var today = Call(ReleasedProgram.Today, "Read", folder);

        Assert.Equal(before, today.Where(setting => before.ContainsKey(setting.Key)).ToDictionary());
        // No value may be the default, because a setting that is ignored would have that value too.
        Assert.Empty(before.Intersect(Call(ReleasedProgram.Previous, "Defaults")));
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_service_starts_with_the_settings_of_the_release(string version)
    {
        var folder = Directory.CreateTempSubdirectory("swim-settings-").FullName;
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddConfiguration(Configuration(version));
        builder
            .Services.AddSwim()
            .Bind(builder.Configuration.GetSection(SwimOptions.SectionName))
            .Configure(options =>
            {
                // No member answers at the seeds.
                options.Seeds.Clear();
                options.SeedsFile = null;
                options.AcknowledgedChecks.Add("no-seeds");
                options.JoinTimeout = null;
                options.MembersFile = Path.Combine(folder, "members");
                options.RecordingPath = Path.Combine(folder, options.RecordingPath!);
            });

        using (var host = builder.Build())
        {
            await host.StartAsync(Deadline.Token).Within("it starts");
            var cluster = host.Services.GetRequiredService<ISwimCluster>();
            var metadata = cluster.GetMetadata(cluster.Identity);
            Assert.Equal("web-1", metadata.Name);
            Assert.Equal("eu-1", metadata.Tags["zone"]);
            Assert.Equal(2, cluster.Keys.Uses.Count);
            await host.StopAsync(Deadline.Token).Within("it stops");
        }

        Assert.True(File.Exists(Path.Combine(folder, "member.swimrec")));
        Directory.Delete(folder, recursive: true);
    }

    // A service runs in the folder of its files.
    private static IConfigurationRoot Configuration(string version) =>
        new ConfigurationBuilder()
            .AddJsonFile(ReleasedFiles.PathOf(version, "appsettings.json"))
            .AddInMemoryCollection([new("Swim:KeysFile", ReleasedFiles.PathOf(version, "keys"))])
            .Build();

    private static Dictionary<string, string> Call(
        ReleasedProgram program,
        string method,
        params object[] arguments
    ) =>
        (Dictionary<string, string>)
            program
                .Loaded.Assembly.GetType("Swim.Released.User.StoredSettings", throwOnError: true)!
                .GetMethod(method)!
                .Invoke(null, arguments)!;
}
