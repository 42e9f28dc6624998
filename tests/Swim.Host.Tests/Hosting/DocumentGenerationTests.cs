using System.Reflection;
using System.Reflection.Emit;

namespace Swim.Host.Tests;

/// <summary>The build of a web project can start the application in Production, to write its OpenAPI document.</summary>
[Collection(nameof(Alone))]
public sealed class DocumentGenerationTests
{
    [Fact]
    public async Task The_generator_starts_a_service_that_lacks_its_secrets_and_joins_no_cluster()
    {
        var generator = new PersistedAssemblyBuilder(new("GetDocument.Insider"), typeof(object).Assembly);
        generator.DefineDynamicModule("Generator");
        using var image = new MemoryStream();
        generator.Save(image);
        var entry = Assembly.GetEntryAssembly();
        Assembly.SetEntryAssembly(Assembly.Load(image.ToArray()));

        try
        {
            await using var host = await ConfiguredHost
                .Create("Production", "Bind=:7946|Seeds=127.0.0.1:1|KeysFile=missing")
                .StartedAsync();

            Assert.Equal(IPAddress.Loopback, host.Cluster.LocalEndPoint.Address);
            Assert.Empty(host.Cluster.GetContext().Options!.Seeds);
        }
        finally
        {
            Assembly.SetEntryAssembly(entry);
        }
    }
}
