using Microsoft.AspNetCore.DataProtection;
using Swim.Web.DataProtection;

namespace Swim.Compatibility.Tests.Files;

/// <summary>A deployment of the shop, and the payload in which it has protected the path of its content root.</summary>
internal sealed record Site(string Environment, string Root, string[] Settings, string? Payload = null)
{
    public static Site Of(string environment, string root, string cluster, string keys) =>
        new(
            environment,
            root,
            [
                "Swim:Bind=127.0.0.1:0",
                "Swim:AcknowledgedChecks=no-seeds",
                $"Swim:ClusterName={cluster}",
                $"Swim:Keys={keys}",
            ]
        );

    public IHost Build(DefaultFolder? defaultFolder = null)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new()
            {
                ApplicationName = "Shop",
                EnvironmentName = Environment,
                Args = Settings,
            }
        );
        builder.Environment.ContentRootPath = Root;

        if (defaultFolder is not null)
        {
            builder.Services.AddSingleton(defaultFolder);
        }

        builder.Services.AddDataProtection().PersistKeysToSwim();
        return builder.Build();
    }

    public async Task<Site> ProtectAsync(DefaultFolder? defaultFolder = null)
    {
        using var host = Build(defaultFolder);
        await host.StartAsync();
        var payload = host.Services.GetDataProtector("orders").Protect(Root);
        await host.StopAsync();
        return this with { Payload = payload };
    }
}
