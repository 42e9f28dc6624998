using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.AspNetCore.Tests;

/// <summary>Who may use the dashboard, by the rules in <c>spec/security.md</c>.</summary>
public sealed class AccessTests
{
    private const string Members = "GET /swim/members";
    private const string Publish = "POST /swim/publish?name=deploy";
    private const string Bearer = $"Authorization: Bearer {GuardedSite.Token}";

    private static readonly SwimDashboardOptions Controlled = new() { AllowControl = true };
    private static readonly SwimDashboardOptions WithToken = Controlled with
    {
        ControlToken = GuardedSite.Token,
    };

    [Theory]
    [InlineData("Production")]
    [InlineData("Staging")]
    public async Task Outside_Development_every_route_is_closed_and_says_what_to_add(string environment)
    {
        await using var site = new GuardedSite(environment);
        site.App.MapSwim("/swim", Controlled);
        await site.ServeAsync();

        foreach (var request in RequestsOf(site))
        {
            var reply = await site.SendAsync(request, Bearer);
            Assert.Equal((request, HttpStatusCode.Forbidden), (request, reply.StatusCode));
            Assert.Matches("RequireAuthorization.*ControlToken.*open-dashboard", reply.Body);
        }
    }

    [Fact]
    public async Task With_a_token_a_stranger_gets_only_the_files_of_the_page()
    {
        await using var site = new GuardedSite();
        site.App.MapSwim("/swim", WithToken);
        await site.ServeAsync();
        var files = PageAssets.Names.Append("").Select(name => $"GET /swim/{name}").ToList();

        foreach (var request in RequestsOf(site))
        {
            Assert.Equal(
                (request, files.Contains(request) ? 200 : 403),
                (request, await site.StatusAsync(request))
            );
        }

        foreach (var request in new[] { Members, Publish, "GET /swim/stream", "GET /.well-known/swim" })
        {
            (await site.SendAsync(request, Bearer + "x")).AssertError(
                HttpStatusCode.Forbidden,
                "SWIM_CONTROL_TOKEN"
            );
            Assert.Equal((request, 200), (request, await site.StatusAsync(request, Bearer)));
        }
    }

    [Theory]
    [InlineData(GuardedSite.Token + " # 1a2b3c4d\n", GuardedSite.Token, 200)]
    [InlineData(GuardedSite.Token, GuardedSite.Token + " # 1a2b3c4d", 200)]
    [InlineData("short #0123456789abcdef", "short", 403)]
    [InlineData("                ", "", 403)]
    public async Task The_comment_that_keygen_prints_is_no_part_of_a_token(
        string set,
        string sent,
        int status
    )
    {
        await using var site = new GuardedSite();
        site.App.MapSwim("/swim", new SwimDashboardOptions { ControlToken = set });
        await site.ServeAsync();

        Assert.Equal(status, await site.StatusAsync(Members, $"Authorization: Bearer {sent}"));
    }

    [Fact]
    public async Task Wrong_tokens_from_the_same_address_do_not_lock_the_operator_out()
    {
        await using var site = new GuardedSite();
        site.App.MapSwim("/swim", WithToken);
        await site.ServeAsync();

        for (var attempt = 0; attempt < 20; attempt++)
        {
            Assert.Equal(403, await site.StatusAsync(Publish, Bearer + attempt));
        }

        Assert.Equal(200, await site.StatusAsync(Publish, Bearer));
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "192.0.2.1:7946")]
    public async Task A_server_in_Development_shows_nothing_to_a_local_proxy(bool hasToken, string? address)
    {
        await using var site = new GuardedSite("Development");
        site.Builder.Services.AddSwim(options => options.Advertise = address);
        site.App.MapSwim("/swim", hasToken ? WithToken : Controlled);
        await site.ServeAsync();

        Assert.Equal(403, await site.StatusAsync(Members));
        Assert.Equal(hasToken ? 200 : 403, await site.StatusAsync(Members, Bearer));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Authorization_without_a_policy_prevents_startup(bool isOfGroup)
    {
        await using var site = new GuardedSite();
        var group = site.App.MapGroup("/app");
        var dashboard = group.MapSwim();
        (isOfGroup ? group : dashboard).RequireAuthorization();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(site.ServeAsync);

        Assert.Contains("RequireAuthorization(POLICY)", error.Message);
    }

    [Fact]
    public async Task A_login_without_a_policy_is_no_reader_of_a_dashboard_with_a_token()
    {
        await using var site = new GuardedSite();
        site.App.MapGroup("").RequireAuthorization().MapSwim("/swim", WithToken);
        await site.ServeAsync();
        var customer = await site.LogInAsync("customer");

        Assert.Equal(403, await site.StatusAsync(Members, customer));
        Assert.Equal(200, await site.StatusAsync(Members, customer, Bearer));
    }

    [Fact]
    public async Task A_role_a_policy_for_every_login_and_the_acknowledged_check_open_it_in_a_group_for_logins()
    {
        await using var site = new GuardedSite();
        var group = site.App.MapGroup("").RequireAuthorization();
        group.MapSwim().RequireAuthorization(new AuthorizeAttribute { Roles = "operator" });
        group.MapSwim("/all").RequireAuthorization(policy => policy.RequireAuthenticatedUser());
        await site.ServeAsync();
        await using var open = new GuardedSite("Production", "open-dashboard");
        open.App.MapSwim().RequireAuthorization();
        await open.ServeAsync();

        Assert.Equal(200, await site.StatusAsync(Members, await site.LogInAsync("operator")));
        Assert.Equal(200, await site.StatusAsync("GET /all/members", await site.LogInAsync("customer")));
        Assert.Equal(200, await open.StatusAsync(Members, await open.LogInAsync("customer")));
    }

    [Fact]
    public async Task A_policy_on_the_dashboard_or_its_group_admits_its_users()
    {
        await using var site = new GuardedSite();
        site.App.MapSwim("/swim", Controlled).RequireAuthorization(GuardedSite.Operators);
        site.App.MapSwim("/inline").RequireAuthorization(policy => policy.RequireRole("operator"));
        var group = site.App.MapGroup("/admin");
        group.MapSwim();
        group.RequireAuthorization(GuardedSite.Operators);
        await site.ServeAsync();
        var (ann, customer) = (await site.LogInAsync("operator"), await site.LogInAsync("customer"));

        foreach (var request in new[] { Members, Publish, "GET /inline/members", "GET /admin/swim/members" })
        {
            Assert.Equal(
                (request, 200),
                (request, await site.StatusAsync(request, ann, "Host: shop.example"))
            );
            Assert.Equal((request, 302), (request, await site.StatusAsync(request, customer)));
        }
    }

    [Fact]
    public async Task A_fallback_policy_admits_nobody()
    {
        await using var site = new GuardedSite();
        site.Builder.Services.AddAuthorizationBuilder()
            .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());
        site.App.MapSwim();
        await site.ServeAsync();

        Assert.Equal(403, await site.StatusAsync(Members, await site.LogInAsync("customer")));
    }

    [Fact]
    public async Task AllowAnonymous_cancels_authorization_and_opens_nothing()
    {
        await using var site = new GuardedSite();
        site.App.MapSwim("/alone").AllowAnonymous();
        site.App.MapSwim("/both")
            .RequireAuthorization(policy => policy.RequireRole("operator"))
            .AllowAnonymous();
        site.App.MapGroup("/public").AllowAnonymous().MapSwim().RequireAuthorization();
        await site.ServeAsync();

        foreach (var page in new[] { "alone", "both", "public/swim" })
        {
            (await site.SendAsync($"GET /{page}/members")).AssertError(
                HttpStatusCode.Forbidden,
                "remove AllowAnonymous"
            );
        }
    }

    [Fact]
    public async Task A_policy_that_no_middleware_enforces_admits_nobody()
    {
        await using var site = new GuardedSite();

        // Routing would otherwise throw for such an endpoint, before the dashboard decides.
        site.Builder.Services.AddRouting(options => options.SuppressCheckForUnhandledSecurityMetadata = true);
        site.App.UseAuthorization();
        site.App.UseRouting();
        site.App.MapSwim().WithMetadata(new AuthorizationPolicyBuilder().RequireRole("operator").Build());
        await site.ServeAsync();

        Assert.Equal(403, await site.StatusAsync(Members));
    }

    [Theory]
    [InlineData("Production", true)]
    [InlineData("Production", false, "open-dashboard")]
    public async Task A_reader_without_the_token_has_no_control(
        string environment,
        bool hasPolicy,
        params string[] acknowledged
    )
    {
        await using var site = new GuardedSite(environment, acknowledged);
        var dashboard = site.App.MapSwim("/swim", WithToken);
        _ = hasPolicy ? dashboard.RequireAuthorization(GuardedSite.Operators) : dashboard;
        await site.ServeAsync();
        var ann = await site.LogInAsync("operator");

        Assert.Equal(200, await site.StatusAsync(Members, ann));
        Assert.Equal(401, await site.StatusAsync(Publish, ann));
        Assert.Equal(200, await site.StatusAsync(Publish, ann, Bearer));
    }

    [Theory]
    [InlineData(200)]
    [InlineData(200, "Host: localhost:5001", "Origin: http://localhost:5001")]
    [InlineData(200, "Origin: http://localhost:5000", "Sec-Fetch-Site: same-origin")]
    [InlineData(200, "Sec-Fetch-Site: same-site", "Sec-Fetch-Mode: navigate")]
    [InlineData(403, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Mode: no-cors")]
    [InlineData(403, "Origin: http://evil.example", "Sec-Fetch-Site: same-origin")]
    [InlineData(403, "Origin: http://evil.example")]
    [InlineData(403, "Origin: null")]
    [InlineData(403, "Host: localhost:5001", "Origin: http://localhost:3000")]
    [InlineData(403, "Host: evil.example")]
    [InlineData(403, "Host: evil.example", "X-Forwarded-Host: localhost")]
    [InlineData(403, "X-Forwarded-For: 203.0.113.7")]
    public async Task In_Development_no_other_site_reads_it_whatever_CORS_allows(
        int status,
        params string[] headers
    )
    {
        await using var site = new GuardedSite("Development");
        site.Builder.Services.AddCors();
        site.App.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.All });
        site.App.UseCors(cors => cors.AllowAnyOrigin().AllowAnyHeader());
        site.App.MapSwim();
        await site.ServeAsync();

        Assert.Equal(status, await site.StatusAsync(Members, headers));
    }

    /// <summary>A test server has no addresses. A client whose forwarded headers are believed chooses its remote address, but not the local one.</summary>
    [Theory]
    [InlineData("Development", null, null, 200)]
    [InlineData("Development", "::ffff:127.0.0.1", "::ffff:127.0.0.1", 200)]
    [InlineData("Development", "::1", "::1", 200)]
    [InlineData("Development", "192.0.2.7", "192.0.2.1", 403)]
    [InlineData("Development", "127.0.0.1", "192.0.2.1", 403)]
    [InlineData("Production", null, null, 403)]
    public async Task Only_a_connection_within_the_machine_is_local(
        string environment,
        string? remote,
        string? local,
        int status
    )
    {
        await using var site = new GuardedSite(environment);
        site.App.Use(
            (context, next) =>
            {
                context.Connection.RemoteIpAddress = remote is null ? null : IPAddress.Parse(remote);
                context.Connection.LocalIpAddress = local is null ? null : IPAddress.Parse(local);
                return next(context);
            }
        );
        site.App.MapSwim();
        await site.ServeAsync();

        Assert.Equal(status, await site.StatusAsync(Members));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_cache_gives_the_answer_of_an_operator_to_a_stranger(bool isBeforeRouting)
    {
        await using var site = new GuardedSite("Development");
        site.Builder.Services.AddOutputCache(cache => cache.AddBasePolicy(policy => policy.Cache()));
        site.Builder.Services.AddResponseCaching();
        site.App.UseResponseCaching().UseOutputCache();
        _ = isBeforeRouting ? site.App.UseRouting() : site.App;
        site.App.MapGroup("").CacheOutput().MapSwim().CacheOutput();
        site.App.MapGet("/unique", Guid.NewGuid);
        await site.ServeAsync();
        Assert.Equal((await site.SendAsync("GET /unique")).Body, (await site.SendAsync("GET /unique")).Body);

        foreach (var request in new[] { Members, "GET /swim/pages/state", "GET /.well-known/swim" })
        {
            var own = await site.SendAsync(request);
            Assert.Equal(
                (HttpStatusCode.OK, true),
                (own.StatusCode, own.Response.Headers.CacheControl?.NoStore)
            );
            Assert.Equal(
                (request, 403),
                (request, await site.StatusAsync(request, "Origin: http://evil.example"))
            );
        }
    }

    /// <summary>An output cache makes a request wait for the end of an equal request, and a stream has no end.</summary>
    [Fact]
    public async Task An_output_cache_does_not_hold_back_a_second_stream()
    {
        await using var site = new GuardedSite("Development");
        site.Builder.Services.AddOutputCache(cache => cache.AddBasePolicy(policy => policy.Cache()));
        site.App.UseOutputCache();
        site.App.MapSwim();
        await site.ServeAsync();
        using var client = new HttpClient();

        await using var first = await client.GetStreamAsync($"{site.Url}/swim/stream", Deadline.Token);

        Assert.Equal(200, await site.StatusAsync("GET /swim/stream"));
    }

    /// <summary>One request for each endpoint that the dashboard has mapped, so that a new route is checked too.</summary>
    private static List<string> RequestsOf(GuardedSite site)
    {
        var requests = site
            .Services.GetRequiredService<EndpointDataSource>()
            .Endpoints.OfType<RouteEndpoint>()
            .Select(endpoint =>
                $"{endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods[0]} /"
                + Regex.Replace(endpoint.RoutePattern.RawText!.TrimStart('/'), "{.*?}", "state")
            )
            .Where(request => request.Contains("swim"))
            .Distinct()
            .ToList();
        Assert.Superset(
            new HashSet<string>
            {
                "GET /swim/",
                "GET /swim/stream",
                "POST /swim/leave",
                "GET /.well-known/swim",
            },
            requests.ToHashSet()
        );
        return requests;
    }
}
