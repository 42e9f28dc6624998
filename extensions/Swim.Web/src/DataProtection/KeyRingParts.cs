using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Web.DataProtection;

/// <summary>Assembles the parts of the key ring that do not depend on Data Protection's key manager, which itself needs them.</summary>
internal sealed class KeyRingParts
{
    private readonly IMemberContext _member;
    private readonly ILogger _logger;
    private readonly string? _readOnlyDirectory;
    private readonly bool _wantsDefaultKeys;
    private int _takeOvers;

    public KeyRingParts(IServiceProvider services, string cluster, DirectoryInfo? directory)
    {
        var loggers = services.GetRequiredService<ILoggerFactory>();
        _member = services.GetMemberContext(cluster);
        _logger = _member.CreateLogger(loggers.CreateLogger(KeyRingService.LogCategory));
        _readOnlyDirectory = services.GetService<IConfiguration>()?[DefaultKeys.ReadOnlySetting];
        _wantsDefaultKeys = services.GetService<DefaultKeysRequest>() is not null;
        Names = ApplicationNames.Of(services);
        Problems = new KeyRingProblems(_member.SetHint, _logger);

        // A test host neither reads the keys of production nor adds its own to them.
        directory = _member.IsTestHost ? null : directory;

        if (directory is not null)
        {
            // This constructor warns if the directory ends with its container.
            _ = new FileSystemXmlRepository(directory, loggers);
        }

        Store = new KeyRingStore(directory is null ? null : new KeyDirectory(directory, _logger), Problems);
        Extension = KeyRingExtension.Attach(_member, Names.Own, Store, Problems, MakeKey, _logger);
        Waits = new KeyRingWaits(Store.Replica, Extension, _member);
        Repository = new SwimXmlRepository(Store, Waits);
        var environment = services.GetService<IHostEnvironment>()?.EnvironmentName;
        Checks = new KeyRingChecks(_member, Store, Problems, Names, environment);

        // Data Protection makes a key when it is asked for its default one and has none.
        Task MakeKey() =>
            Task.FromResult(services.GetRequiredService<SharedKeyRing>().GetCurrentKeyRing().DefaultKeyId);
    }

    public ApplicationNames Names { get; }
    public KeyRingProblems Problems { get; }
    public KeyRingStore Store { get; }
    public KeyRingExtension Extension { get; }
    public KeyRingWaits Waits { get; }
    public SwimXmlRepository Repository { get; }
    public KeyRingChecks Checks { get; }

    /// <summary>Schedules the syncs with the former repository; null unless the application has set another repository too.</summary>
    public KeyMirror? Mirror { get; private set; }

    /// <summary>
    /// Makes the ring Data Protection's repository. A repository that the application has set is kept in sync with the ring. Without such a
    /// repository, ASP.NET Core's default keys may be imported.
    /// </summary>
    public void ReplaceRepository(KeyManagementOptions options)
    {
        var former = options.XmlRepository == Repository ? null : options.XmlRepository;
        options.XmlRepository = Repository;

        // The container makes the options anew for each of their interfaces.
        if (_member.IsTestHost || Interlocked.Increment(ref _takeOvers) > 1)
        {
            return;
        }

        if (former is null)
        {
            var formerName = Names.IsChosen ? null : Names.ContentRoot;
            new DefaultKeys(Store, formerName, options.XmlEncryptor, _logger).Import(
                _readOnlyDirectory,
                _wantsDefaultKeys,
                _member.Checks.IsDevelopment
            );
        }
        else
        {
            Store.Former = new FormerRepository(former, Store, Problems);
            Mirror = KeyMirror.Attach(_member, Names.Own, Store.Replica, Store.Former);
        }

        Checks.Begin(options.XmlEncryptor);
    }
}
