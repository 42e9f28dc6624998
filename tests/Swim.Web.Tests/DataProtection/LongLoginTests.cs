using System.Security.Claims;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;

namespace Swim.Web.Tests.DataProtection;

/// <summary>A login cookie that holds the tokens of OpenID Connect is longer than nginx accepts by default, in both directions.</summary>
[Trait("Tier", "Long")]
public sealed class LongLoginTests
{
    public static TheoryData<string> Configurations =>
        [
            .. RepositoryFiles
                .Files(".", ".conf", ".md")
                .Where(file => Regex.IsMatch(RepositoryFiles.Read(file), @"(?m)^\s*proxy_pass ")),
        ];

    [Theory]
    [MemberData(nameof(Configurations))]
    public async Task Each_shipped_proxy_passes_a_login_that_almost_fills_the_headers_that_Kestrel_accepts(
        string file
    )
    {
        MachinesProxy.SkipIfMissing();
        await using var site = new TestWebHost();
        site.Builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        site.Builder.Services.AddAuthentication().AddCookie();
        site.App.UseAuthentication();
        site.App.MapGet("/login", (HttpContext context) =>
        {
            var properties = new AuthenticationProperties();
            properties.StoreTokens([new() { Name = "access_token", Value = new('a', 23_500) }]);
            return context.SignInAsync(
                new(new ClaimsIdentity([new(ClaimTypes.Name, "ann")], "test")),
                properties
            );
        });
        site.App.MapGet("/me", (HttpContext context) => context.User.Identity?.Name ?? "anonymous");
        await site.App.StartAsync(Deadline.Token);
        using var proxy = await MachinesProxy.StartWithAsync(file, site.Url, site.Url, site.Url);
        using var browser = new HttpClient(new SocketsHttpHandler { UseCookies = false, UseProxy = false });

        using var login = await browser.GetAsync($"{proxy.Url}/login", Deadline.Token);
        login.EnsureSuccessStatusCode();
        var cookies = string.Join(
            "; ",
            login.Headers.GetValues("Set-Cookie").Select(line => line.Split(';')[0])
        );
        browser.DefaultRequestHeaders.Add("Cookie", cookies);

        Assert.InRange(cookies.Length, 31 * 1024, 32 * 1024);
        Assert.Equal("ann", await browser.GetStringAsync($"{proxy.Url}/me", Deadline.Token));
    }
}
