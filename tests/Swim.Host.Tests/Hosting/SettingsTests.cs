using Microsoft.Extensions.Configuration;

namespace Swim.Host.Tests;

/// <summary>Settings as people type them are understood.</summary>
public sealed class SettingsTests
{
    private const string Key = "Gx6yw8pgqsjtl7UrJA7h6EabiIDzxwng3GwoBGfeeno=";

    [Theory]
    [InlineData("5", 5)]
    [InlineData("1.5", 1.5)]
    [InlineData("500ms", 0.5)]
    [InlineData("1m30s", 90)]
    [InlineData(" 2 M", 120)]
    [InlineData("00:00:00.2", 0.2)]
    [InlineData("24:00:00", 86_400)]
    [InlineData("1.00:00:01", 86_401)]
    public void A_duration_is_read_as_it_is_meant(string text, double seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), Read($"JoinTimeout={text}").JoinTimeout);

    [Theory]
    [InlineData("Seeds=a:1,b")]
    [InlineData("seeds= a:1; b:7946 ,")]
    [InlineData("Seeds:0=a:1 b")]
    public void One_text_is_a_list(string settings) =>
        Assert.Equal("a:1 b:7946", string.Join(' ', Read(settings).ToNodeOptions().Seeds));

    [Fact]
    public void One_key_as_a_text_encrypts() => Assert.Single(Read($"Keys={Key}").ToNodeOptions().Keys);

    [Theory]
    [InlineData("Tags=role=web, zone=eu")]
    [InlineData("Tags:0=role=web|Tags:1=zone=eu")]
    [InlineData("Tags:role=web|Tags:zone=eu")]
    public void Tags_are_a_text_a_list_or_a_section(string settings) =>
        Assert.Equal("[role, web] [zone, eu]", string.Join(' ', Read(settings).Tags));

    [Theory]
    [InlineData("127.0.0.2", "127.0.0.2:7946")]
    [InlineData("LocalHost:7000", "127.0.0.1:7000")]
    [InlineData("7000", "0.0.0.0:7000")]
    [InlineData("::1", "[::1]:7946")]
    public void An_address_may_lack_its_port(string text, string endPoint) =>
        Assert.Equal(
            endPoint,
            $"{Read($"Bind={text}|Advertise={(text == "::1" ? text : "127.0.0.1")}").ToNodeOptions().BindEndPoint}"
        );

    [Theory]
    [InlineData("Seeds=[\"a:1\", \"b\"]", "must be HOST:PORT")]
    [InlineData("Seeds=\"a\"", "must be an IP address or a host name")]
    [InlineData("Seeds=010.0.0.5", "without leading zeros")]
    [InlineData("Bind=127.000.000.001:7000", "must be ADDRESS:PORT")]
    [InlineData("Bind=127.1:7000", "must be ADDRESS:PORT")]
    [InlineData("Bind=*:7000", "must be ADDRESS:PORT")]
    public void Another_spelling_of_an_address_is_refused_with_what_to_write(
        string settings,
        string advice
    ) => Assert.Contains(advice, Assert.ThrowsAny<Exception>(() => Read(settings).ToNodeOptions()).Message);

    [Fact]
    public void A_mistake_in_settings_that_are_read_again_throws_at_no_caller()
    {
        var settings = (IConfigurationRoot)TestHost.Configuration(("Swim:Name", "a"));
        using var provider = new ServiceCollection()
            .AddSwim()
            .Bind(settings.GetSection("Swim"))
            .Services.BuildServiceProvider();
        var options = provider.GetRequiredService<IOptionsMonitor<SwimOptions>>();
        Assert.Equal("a", options.CurrentValue.Name);

        (settings["Swim:Name"], settings["Swim:Nmae"]) = ("b", "c");
        settings.Reload();
        Assert.Equal("b", options.CurrentValue.Name);
    }

    [Fact]
    public void A_section_that_the_program_chose_takes_the_place_of_the_usual_one() =>
        Assert.Equal(
            "own",
            Read("Lanes=8", services =>
                services.AddSwim().Bind(TestHost.Configuration(("Other:Name", "own")).GetSection("Other"))
            ).Name
        );

    [Theory]
    [InlineData("", "a")]
    [InlineData("blue", "b")]
    public void The_section_may_hold_other_members_comments_and_what_is_listed_as_ignored(
        string member,
        string name
    ) =>
        Assert.Equal(
            name,
            Read(
                "Name=a|blue:Name=b|//=why|Enabled=1|Bind=own|IgnoredSettings=enabled,bind",
                services => services.AddSwim("blue"),
                member
            ).Name
        );

    private static SwimOptions Read(
        string settings,
        Action<IServiceCollection>? before = null,
        string member = ""
    )
    {
        var values = settings
            .Split('|')
            .Select(each => each.Split('=', 2))
            .Select(pair => ($"Swim:{pair[0]}", pair[1]));
        var services = new ServiceCollection().AddSingleton<IConfiguration>(
            TestHost.Configuration([.. values])
        );
        before?.Invoke(services);
        services.AddSwim();
        using var provider = services.BuildServiceProvider();
        var options = provider.GetRequiredService<IOptionsMonitor<SwimOptions>>().Get(member);
        _ = options.ToNodeOptions();
        return options;
    }
}
