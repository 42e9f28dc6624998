using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Assembles the parts of the key ring that do not depend on Data Protection's key manager, which itself needs them.</summary>
internal sealed class KeyRingParts
{
    public KeyRingParts(IServiceProvider services, string cluster, DirectoryInfo? directory)
    {
        var loggers = services.GetRequiredService<ILoggerFactory>();
        var chosenName = services
            .GetRequiredService<IOptions<DataProtectionOptions>>()
            .Value.ApplicationDiscriminator;
        var application = string.IsNullOrEmpty(chosenName) ? DefaultNameOf(services) : chosenName;
        var member = services.GetMemberContext(cluster);
        var logger = member.CreateLogger(loggers.CreateLogger<KeyRingService>());
        Problems = new KeyRingProblems(member.SetHint, logger);

        // A test host neither reads the keys of production nor adds its own to them.
        directory = member.IsTestHost ? null : directory;
        Store = new KeyRingStore(
            directory is null ? null : new KeyDirectory(directory, loggers, logger),
            Problems
        );
        Extension = KeyRingExtension.Attach(member, application, Store, Problems, MakeKey, logger);
        Waits = new KeyRingWaits(Store.Replica, Extension, member);
        Repository = new SwimXmlRepository(Store, Waits);

        // Data Protection makes a key when it is asked for its default one and has none.
        Task MakeKey() =>
            Task.FromResult(services.GetRequiredService<SharedKeyRing>().GetCurrentKeyRing().DefaultKeyId);
    }

    public KeyRingProblems Problems { get; }
    public KeyRingStore Store { get; }
    public KeyRingExtension Extension { get; }
    public KeyRingWaits Waits { get; }
    public SwimXmlRepository Repository { get; }

    /// <summary>The name of an application that sets none, which is usually that of its assembly.</summary>
    public static string DefaultNameOf(IServiceProvider services) =>
        services.GetService<IHostEnvironment>()?.ApplicationName is { Length: > 0 } name ? name : "default";
}
