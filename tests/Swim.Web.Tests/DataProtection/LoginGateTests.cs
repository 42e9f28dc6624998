using System.Buffers.Text;
using System.Net;
using Swim.Web.DataProtection;
using Swim.Web.Tests.Forwarding.Support;

namespace Swim.Web.Tests.DataProtection;

/// <summary>Requests whose credentials name a key that the instance lacks.</summary>
public sealed class LoginGateTests
{
    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_member_that_waits_leaves_a_login_that_it_cannot_read_to_another_instance()
    {
        await using var admitted = await LoginSite.StartAsync();
        var login = await admitted.LogInAsync("ann");
        await using var refused = await StartWithWrongKeyAsync(admitted);

        var error = await Assert.ThrowsAsync<HttpRequestException>(() => refused.UserOfAsync(login));

        Assert.Equal(HttpStatusCode.ServiceUnavailable, error.StatusCode);
        Assert.Equal("anonymous", await refused.UserOfAsync("theme=dark"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_member_that_is_refused_issues_no_login_that_the_others_could_not_read()
    {
        await using var admitted = await LoginSite.StartAsync();
        await using var refused = await StartWithWrongKeyAsync(admitted);
        await refused.Log.SaysAsync("This member waits");

        var error = await Assert.ThrowsAsync<HttpRequestException>(() => refused.LogInAsync("bob"));

        Assert.Equal(HttpStatusCode.ServiceUnavailable, error.StatusCode);
        Assert.Equal("anonymous", await refused.UserOfAsync("theme=dark"));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Behind_the_shipped_proxy_a_wrong_key_and_a_stopped_instance_log_nobody_out()
    {
        MachinesProxy.SkipIfMissing();
        await using var admitted = await LoginSite.StartAsync();
        await using var refused = await StartWithWrongKeyAsync(admitted);
        using var stopped = new ClosedPort();
        using var proxy = await MachinesProxy.StartAsync(refused.Url, stopped.Url, admitted.Url);
        using var browser = new HttpClient(new SocketsHttpHandler { UseCookies = false, UseProxy = false });
        browser.DefaultRequestHeaders.Add("Cookie", await admitted.LogInAsync("ann"));

        for (var page = 0; page < 20; page++)
        {
            Assert.Equal("ann", await browser.GetStringAsync($"{proxy.Url}/me", Deadline.Token));
        }
    }

    [Fact]
    public async Task An_admitted_member_treats_the_login_of_a_lost_key_as_anonymous()
    {
        await using var former = await LoginSite.StartAsync();
        await using var site = await LoginSite.StartAsync();

        Assert.Equal("anonymous", await site.UserOfAsync(await former.LogInAsync("ann")));
    }

    [Fact]
    public void The_keys_of_cookies_sessions_and_bearer_tokens_are_found_in_a_header()
    {
        // This id has both characters in which the two alphabets of Base64 differ.
        var id = new Guid([.. Enumerable.Range(0, 16).Select(index => (byte)(index < 8 ? 0xfb : 0xff))]);
        byte[] payload = [0x09, 0xf0, 0xc9, 0xf0, .. id.ToByteArray(), .. new byte[48]];
        var (token, session) = (Base64Url.EncodeToString(payload), Convert.ToBase64String(payload));

        Assert.Equal([id], KeysIn($"Bearer {token}"));
        Assert.Equal([id, id], KeysIn($"a=1; login={token}; session={Uri.EscapeDataString(session)}"));
        Assert.Empty(KeysIn($"a=CfDJ8; b=CfDJ8%; c=CfDJ8{new string('!', 40)}; d={token[..27]}"));
    }

    private static Task<LoginSite> StartWithWrongKeyAsync(LoginSite seed) =>
        LoginSite.StartAsync(
            new()
            {
                Seed = seed,
                HasClusterKey = false,
                Swim = options => options.Keys.Add(SwimKey.Create().Reveal()),
            }
        );

    private static List<Guid> KeysIn(ReadOnlySpan<char> header)
    {
        List<Guid> keys = [];

        while (ProtectedPayload.FindNextKey(ref header) is { } id)
        {
            keys.Add(id);
        }

        return keys;
    }
}
