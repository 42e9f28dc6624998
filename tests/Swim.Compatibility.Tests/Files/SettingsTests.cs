using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Swim.Compatibility.Tests.Files;

/// <summary>An <c>appsettings.json</c> with every setting of the release.</summary>
public sealed class SettingsTests
{
    public static TheoryData<string> Names => [.. ReleasedSettings.Names];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_setting_of_the_release_has_the_value_that_is_written_in_the_file(string name)
    {
        var section = Configuration().GetSection(SwimOptions.SectionName);
        var services = new ServiceCollection();
        services.AddSwim().Bind(section);
        using var provider = services.BuildServiceProvider();
        var options = provider.GetRequiredService<IOptions<SwimOptions>>().Value;

        var written = Written(section.GetSection(name));
        Assert.NotEmpty(written);
        Assert.Equal(written, Texts(options, name));
        // Else a setting that is ignored would have the right value as well.
        Assert.NotEqual(written, Texts(new SwimOptions(), name));
    }

    [Fact]
    public async Task A_service_starts_with_the_settings_of_the_release()
    {
        var folder = Directory.CreateTempSubdirectory("swim-settings-").FullName;
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddConfiguration(Configuration());
        builder
            .Services.AddSwim()
            .Bind(builder.Configuration.GetSection(SwimOptions.SectionName))
            .Configure(options =>
            {
                // Keys are either here or in a file, and no member answers at the seeds.
                options.Keys.Clear();
                options.Seeds.Clear();
                options.SeedsFile = null;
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
    private static IConfigurationRoot Configuration() =>
        new ConfigurationBuilder()
            .AddJsonFile(ReleasedFiles.PathOf("appsettings.json"))
            .AddInMemoryCollection([new("Swim:KeysFile", ReleasedFiles.PathOf("keys"))])
            .Build();

    private static IEnumerable<string> Written(IConfigurationSection setting) =>
        setting.Value is { } value
            ? [value]
            : setting
                .GetChildren()
                .Select(child =>
                    int.TryParse(child.Key, out _) ? child.Value! : $"{child.Key}={child.Value}"
                );

    private static IEnumerable<string> Texts(SwimOptions options, string name) =>
        typeof(SwimOptions).GetProperty(name)!.GetValue(options) switch
        {
            null => [],
            string text => [text],
            IDictionary<string, string> pairs => pairs
                .OrderBy(pair => pair.Key, StringComparer.Ordinal)
                .Select(pair => $"{pair.Key}={pair.Value}"),
            IEnumerable<string> texts => texts,
            var value => [Convert.ToString(value, CultureInfo.InvariantCulture)!],
        };
}
