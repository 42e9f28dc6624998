using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.TestKit;

/// <summary>A <see cref="TestHost"/> that is a web application, with Kestrel on a free loopback port.</summary>
public class TestWebHost : TestHost
{
    /// <summary>An application that has nothing but the server and routing.</summary>
    public TestWebHost(WebApplicationOptions? options = null)
        : this(WebApplication.CreateEmptyBuilder(options ?? new()))
    {
        Builder.WebHost.UseKestrelCore();
        Builder.Services.AddRouting();
    }

    /// <summary>An application from a builder that has a server, for tests that need the defaults of ASP.NET Core.</summary>
    public TestWebHost(WebApplicationBuilder builder)
        : base(builder, builder.Build) => builder.Configuration["Urls"] = "http://127.0.0.1:0";

    public new WebApplicationBuilder Builder => (WebApplicationBuilder)base.Builder;

    public WebApplication App => (WebApplication)Built;

    public string Url => App.Urls.First();
}
