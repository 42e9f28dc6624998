using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Swim.AspNetCore.Tests;

/// <summary>An application may have its own routes beside the dashboard, including routes that the dashboard added in a later release.</summary>
public sealed class OwnRouteTests : TwoMembers
{
    private const string Own = "the application answers";

    [Theory]
    [InlineData("POST", "/swim/tags", "tags")]
    [InlineData("POST", "/swim/Join", "join")]
    [InlineData("POST", "/{area}/remove", "remove")]
    [InlineData("POST", "/swim/pages/{**rest}", "pages/jobs/run")]
    [InlineData("GET", "/swim/pages", "pages")]
    [InlineData("GET", "/swim/pages/{id?}", "pages/7")]
    [InlineData("GET", "/swim/tables.js", "tables.js")]
    [Trait("Tier", "Slow")]
    public async Task An_own_route_with_the_path_of_a_later_route_answers(
        string method,
        string own,
        string path
    )
    {
        await using var server = await StartAsync(app => app.MapMethods(own, [method], AnswerAsync));

        Assert.Equal(Own, (await server.SendAsync(new(method), path)).Body);
        Assert.Equal(Own, (await server.SendAsync(new(method), path, null, ("X-Swim-Control", "1"))).Body);
    }

    [Theory]
    [InlineData("swim", true)]
    [InlineData("blog", false)]
    public async Task A_conventional_route_answers_for_its_own_controller_only(
        string controller,
        bool answers
    )
    {
        var required = new RouteValueDictionary { ["controller"] = controller, ["action"] = "Pages" };
        var pattern = RoutePatternFactory.Parse("{controller}/{action}", null, null, required);
        await using var server = await StartAsync(app =>
        {
            app.Map(pattern, AnswerAsync).WithOrder(1);
            app.Map("/{**rest}", context => Task.CompletedTask).WithOrder(2);
        });

        var reply = await server.SendAsync(HttpMethod.Get, "pages");

        Assert.NotEmpty(reply.Body);
        Assert.Equal(answers, reply.Body == Own);
    }

    [Theory]
    [InlineData("/{**rest}", 0)]
    [InlineData("/swim/{word}", 0)]
    [InlineData("/{**rest}", int.MaxValue)]
    public async Task A_catch_all_or_a_fallback_gets_only_what_the_dashboard_would_refuse(
        string own,
        int order
    )
    {
        await using var server = await StartAsync(app => app.Map(own, AnswerAsync).WithOrder(order));

        Assert.Equal(Own, (await server.SendAsync(HttpMethod.Post, "tags")).Body);
        Assert.Contains("zone", (await server.PostAsync("tags", """{"set":{"zone":"a"}}""")).Body);
        Assert.NotEqual(Own, (await server.SendAsync(HttpMethod.Get, "pages")).Body);
        Assert.Contains("export", (await server.SendAsync(HttpMethod.Get, "tables.js")).Body);
    }

    [Fact]
    public async Task The_dashboard_answers_what_an_own_route_does_not_accept()
    {
        await using var server = await StartAsync(app =>
        {
            app.MapGet("/swim/pages", AnswerAsync).RequireHost("shop.example");
            app.MapGet("/swim/tags", AnswerAsync);
            app.MapPost("/blog/tags", AnswerAsync);
            app.MapPost("/{**rest}", AnswerAsync);
        });

        Assert.StartsWith("[", (await server.SendAsync(HttpMethod.Get, "pages")).Body);
        Assert.Contains("zone", (await server.PostAsync("tags", """{"set":{"zone":"a"}}""")).Body);
    }

    [Fact]
    public async Task An_established_route_keeps_its_rank()
    {
        await using var server = await StartAsync(app => app.Map("/swim/status", AnswerAsync));

        Assert.Equal("active", (await server.GetAsync("status")).Text("connection"));
    }

    private static Task AnswerAsync(HttpContext context) => context.Response.WriteAsync(Own);

    private Task<DashboardServer> StartAsync(Action<WebApplication> map) =>
        DashboardServer.StartAsync(Nodes[0], new() { AllowControl = true }, mapOwnRoutes: map);
}
